"""Lists the fields of a call that creates or changes a group, a launch template, a volume, a balancer or a bucket."""
import re
from xml.etree import ElementTree

WRITES = r"(autoscaling|elasticloadbalancing):(?!Describe)\w+|ec2:(Create|Modify|Delete)(LaunchTemplate|Volume)\w*"

# These headers sign a request or protect its body. S3 takes the other x-amz headers as settings.
TRANSPORT = r"x-amz-(date|content-sha256|sdk-checksum-algorithm|checksum-\w+)"


def of(call):
    service = re.search(r"/([^/]+)/aws4_request", call.headers["Authorization"])[1]
    if service == "s3":
        fields = of_s3(call) if call.method == "PUT" else []
    else:
        fields = of_query(call) if re.fullmatch(WRITES, f"{service}:{call._get_action()}") else []

    return [{"service": service, "path": path, "value": value} for path, value in fields]


def of_query(call):
    fields = {name: values[0] for name, values in call.querystring.items() if name not in ("Action", "Version")}
    for name, value in fields.items():
        if not name.startswith("Attributes."):
            yield re.sub(r"\.(member|\d+)\b", "", name).replace(".", "/"), value
        elif name.endswith(".Key"):
            yield value, fields.get(name.replace(".Key", ".Value"), "")


def of_s3(call):
    for name, value in call.headers.items():
        if name.lower().startswith("x-amz-") and not re.fullmatch(TRANSPORT, name.lower()):
            yield name.lower(), value

    # A policy is one document, which the provider passes on.
    if call.body and "policy" not in call.querystring:
        yield from leaves(ElementTree.fromstring(call.body), "")


def leaves(element, parent):
    path = parent + element.tag.split("}")[-1]
    if len(element) == 0:
        yield path, element.text or ""
    for child in element:
        yield from leaves(child, path + "/")
