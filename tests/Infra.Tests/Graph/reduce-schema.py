#!/usr/bin/env python3
"""Reduces the TypeScript source of the package @pulumi/aws to names and types, for Data/provider-schema.json:

    git clone --depth 1 --branch v7.58.0 https://github.com/pulumi/pulumi-aws
    python3 reduce-schema.py pulumi-aws/sdk/nodejs NAME... > ../Data/provider-schema.json

NAME: a resource's type token, e.g. aws:ec2/vpc:Vpc, or a nested type, e.g. ec2.LaunchTemplateMonitoring. Knows nothing of workshop/standins/:
the two must agree without a common source in this repository. The source does not state its version, so update it in COMMENT too.
"""
import json
import pathlib
import re
import sys

package, names = pathlib.Path(sys.argv[1]), sorted(sys.argv[2:])
COMMENT = ("Names and types of the arguments that infra/ uses, made by Graph/reduce-schema.py from the TypeScript source of the "
           "package @pulumi/aws 7.58.0. Types: string, number, boolean, []X a list, "
           "{}string a map, module.Name another line; 'required' follows.")


def declaration(name):
    """The body of the interface."""
    if name.startswith("aws:"):
        path, name = name.removeprefix("aws:").split(":")
        return re.search(rf"^export interface {name}Args \{{\n(.*?)^\}}", (package / f"{path}.ts").read_text(), flags=re.S | re.M)[1]
    module, name = name.split(".")
    inputs = (package / "types/input.ts").read_text()
    space = re.search(rf"^export namespace {module} \{{\n(.*?)^\}}", inputs, flags=re.S | re.M)[1]
    return re.search(rf"^    export interface {name} \{{\n(.*?)^    \}}", space, flags=re.S | re.M)[1]


def plain(text):
    """string, number, boolean, []X, {}string, or module.Name of a nested type."""
    text = text.replace(" | undefined", "").strip()
    if text.startswith("pulumi.Input<") and text.endswith(">"):
        return plain(text[len("pulumi.Input<"):-1])
    if text.endswith("[]"):
        return "[]" + plain(text[:-2])
    if text.startswith("{"):
        return "{}string"
    if " | " in text:
        parts = [plain(part) for part in text.split(" | ")]
        return "string" if "string" in parts else parts[0]
    return "string" if text.startswith("enums.") else text.removeprefix("inputs.")


def reduce(text):
    text = re.sub(r"/\*\*.*?\*/", "", text, flags=re.S).replace("[key: string]: pulumi.Input<string>;\n", "MAP")
    members = re.finditer(r"^\s*(?:readonly )?(\w+)(\?)?:\s*(.*?);$", text, flags=re.S | re.M)
    return {m[1]: plain(" ".join(m[3].split())) + ("" if m[2] else " required") for m in sorted(members, key=lambda m: m[1])}


types = {"$comment": {"": COMMENT}} | {name: reduce(declaration(name)) for name in names}
print("{\n" + ",\n".join(f"  {json.dumps(name)}: {json.dumps(members)}" for name, members in types.items()) + "\n}")
