"""Starts moto's server, with a few corrections. Without them, the plan after an apply would not be empty."""
import json
import sys
from xml.etree import ElementTree

from moto.autoscaling.models import FakeAutoScalingGroup
from moto.core.responses import BaseResponse
from moto.ec2.models.launch_templates import LaunchTemplate, LaunchTemplateBackend
from moto.elbv2.models import FakeTargetGroup
from moto.route53.responses import Route53
from moto.s3.responses import S3Response
from moto.server import main

sys.dont_write_bytecode = True
import needed_rights
import sent_fields


def around(owner, method):
    original = getattr(owner, method)
    return lambda wrapper: setattr(owner, method, lambda *arguments, **named: wrapper(original, *arguments, **named))


@around(Route53, "_get_bool_param")
def a_zone_with_a_vpc_is_private(original, call, name, *default):
    has_vpc = name == "HostedZoneConfig.PrivateZone" and call._get_param("VPC.VPCId") is not None
    return has_vpc or original(call, name, *default)


@around(LaunchTemplateBackend, "create_launch_template")
def a_templates_own_tags_are_not_in_its_data(original, backend, name, description, data, tags):
    data["TagSpecifications"] = [each for each in data.get("TagSpecifications", []) if each["ResourceType"] != "launch-template"]
    return original(backend, name, description, data, tags)


@around(S3Response, "_bucket_response_put")
def a_bucket_keeps_the_tags_of_its_creation(original, call, request, bucket, query):
    answer = original(call, request, bucket, query)
    if call.body and not query:
        tags = ElementTree.fromstring(call.body).iterfind("{*}Tags/{*}Tag")
        call.backend.put_bucket_tagging(bucket, {tag.findtext("{*}Key"): tag.findtext("{*}Value") for tag in tags})
    return answer


@around(FakeAutoScalingGroup, "update")
def a_group_keeps_its_mixed_policy_until_it_gets_a_template(original, group, **named):
    policy = group.mixed_instances_policy
    original(group, **named)
    if not named["launch_template"] and not named["mixed_instances_policy"]:
        group.mixed_instances_policy = policy


@around(FakeTargetGroup, "__init__")
def a_target_group_has_default_health_thresholds(original, group, *arguments, **named):
    original(group, *arguments, **named)
    for action in ("dns_failover", "unhealthy_state_routing"):
        group.attributes[f"target_group_health.{action}.minimum_healthy_targets.count"] = "1"
        group.attributes[f"target_group_health.{action}.minimum_healthy_targets.percentage"] = "off"


@around(BaseResponse, "setup_class")
def each_call_is_recorded(original, call, *arguments, **named):
    original(call, *arguments, **named)
    if "Authorization" in call.headers:
        for file, entries in (("rights.jsonl", needed_rights.of(call)), ("fields.jsonl", sent_fields.of(call))):
            with open(file, "a") as record:
                record.write("".join(json.dumps(entry) + "\n" for entry in entries))


# Moto would always return the tags that a launch template was created with.
LaunchTemplate.tags = property(LaunchTemplate.get_tags, lambda template, tags: None)

# A group has a launch template or a mixed policy. After an update moto would return both, which hides whether a revert worked.
template_of = FakeAutoScalingGroup.launch_template.fget
FakeAutoScalingGroup.launch_template = property(lambda group: None if group.mixed_instances_policy else template_of(group))

main()
