"""Lists the IAM permissions that a call to moto would require on AWS. Each has an action, a resource and condition keys."""
import json
import re

from moto.ec2 import ec2_backends

EC2_KINDS = {
    "eipalloc": "elastic-ip", "igw": "internet-gateway", "lt": "launch-template", "nat": "natgateway", "rtb": "route-table",
    "sg": "security-group", "sgr": "security-group-rule", "subnet": "subnet", "vol": "volume", "vpc": "vpc", "vpce": "vpc-endpoint",
}

EC2_ID = rf"({'|'.join(EC2_KINDS)})-[0-9a-f]{{8,}}"

# For each service: a parameter that names a resource, and the end of that resource's ARN.
NAMES = {
    "autoscaling": {
        "AutoScalingGroupName": "autoScalingGroup:id:autoScalingGroupName/{}",
        "ResourceId": "autoScalingGroup:id:autoScalingGroupName/{}",
    },
    "ecs": {"cluster": "cluster/{}", "clusters": "cluster/{}", "clusterName": "cluster/{}"},
    "iam": {"RoleName": "role/{}", "InstanceProfileName": "instance-profile/{}"},
    "kms": {"KeyId": "key/{}"},
    "logs": {"logGroupName": "log-group:{}:*"},
    "sns": {"Name": "{}"},
    "ssm": {"Name": "document/{}", "Names": "document/{}", "ResourceId": "document/{}"},
}

# IAM has no resource for these calls.
WITHOUT_RESOURCE = r"(autoscaling|ec2|elasticloadbalancing):Describe.*|kms:ListAliases|logs:DescribeLogGroups|ssm:DescribeParameters"


def of(call):
    service = re.search(r"/([^/]+)/aws4_request", call.headers["Authorization"])[1]
    if service == "s3":
        return [of_s3(call)]

    action = f"{service}:{call._get_action()}"
    values = parameters(call)
    if re.fullmatch(WITHOUT_RESOURCE, action):
        return [right(action, "*")]
    if service == "ec2":
        return list(of_ec2(call, action, values))

    return [right(action, arn) for arn in set(arns(call, service, action, values)) or {"*"}]


def right(action, resource, context=None):
    return {"action": action, "resource": resource, "context": context or {}}


def parameters(call):
    if "x-amz-target" not in call.headers:
        return [(name, values[0]) for name, values in call.querystring.items()]

    body = json.loads(call.body or "{}")
    listed = [(name, item) for name, value in body.items() for item in (value if isinstance(value, list) else [value])]
    return [(name, value) for name, value in listed if isinstance(value, str)]


def arns(call, service, action, values):
    region = "" if service == "iam" else call.region
    prefix = f"arn:aws:{service}:{region}:{call.current_account}:"
    if service == "route53":
        yield from (f"arn:aws:route53:::{path}" for path in re.findall(r"hostedzone/\w+", call.path))

    for name, value in values:
        pattern = NAMES.get(service, {}).get(name.split(".")[-1])
        if name == "SubscriptionArn":
            # AWS authorizes a call for a subscription against its topic.
            yield value.rsplit(":", 1)[0]
        elif value.startswith(f"arn:aws:{service}:"):
            yield value
        elif service == "ssm" and pattern and value.startswith("/"):
            yield f"{prefix}parameter{value}"
        elif name == "Name" and service == "elasticloadbalancing":
            yield f"{prefix}{'targetgroup' if 'TargetGroup' in action else 'loadbalancer/net'}/{value}/id"
        elif pattern:
            yield prefix + pattern.format(value)


def of_ec2(call, action, values):
    prefix = f"arn:aws:ec2:{call.region}:{call.current_account}:"
    fields = dict(values)
    keys = [name for name in fields if re.fullmatch(r"(TagSpecification\.\d+\.)?Tag\.\d+\.Key", name)]
    requested = {f"aws:RequestTag/{fields[key]}": fields.get(key.replace("Key", "Value"), "") for key in keys}
    used = [
        (EC2_KINDS[found[1]], value) for name, value in values
        if (found := re.fullmatch(EC2_ID, value)) and not name.startswith(("IpPermissions", "LaunchTemplateData"))
    ]
    made = [value for name, value in values if re.fullmatch(r"TagSpecification\.\d+\.ResourceType", name)]

    all_tags = ec2_backends[call.current_account][call.region].tags
    for kind, id in used:
        present = {f"aws:ResourceTag/{key}": value for key, value in all_tags.get(id, {}).items()}
        yield right(action, f"{prefix}{kind}/{id}", present if made else present | requested)
    for kind in made:
        yield right(action, f"{prefix}{kind}/new", requested)
        yield right("ec2:CreateTags", f"{prefix}{kind}/new", requested | {"ec2:CreateAction": action.split(":")[1]})
    if not used and not made:
        yield right(action, "*")


def of_s3(call):
    if "/v20180820/tags/" in call.path:
        return right("s3:ListTagsForResource", "arn:aws:s3:::" + re.split(":|%3A", call.path)[-1])

    verb = {"GET": "Get", "PUT": "Put", "DELETE": "Delete"}.get(call.method)
    part = next(iter(call.querystring), "")
    action = f"{verb}Bucket{part[:1].upper()}{part[1:]}" if verb else "ListBucket"
    return right(f"s3:{action}", "arn:aws:s3:::" + call.path.strip("/"))
