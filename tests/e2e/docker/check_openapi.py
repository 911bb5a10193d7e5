#!/usr/bin/env python3
"""Checks the engine's responses to api_cases.py against Docker's OpenAPI description. Needs jsonschema and PyYAML.

usage: PRINT_RESPONSES=1 gyre run --docker --seed 1 -- python3 api_cases.py | check_openapi.py swagger.yaml

The description is api/docs/v1.47.yaml in Moby's repository.
"""

import json
import re
import sys

import jsonschema
import yaml


def allow_null(schema):
    """Docker writes null for any empty list or map, which its description rarely says."""
    if isinstance(schema, list):
        return [allow_null(each) for each in schema]
    if not isinstance(schema, dict):
        return schema
    schema = {name: allow_null(value) for name, value in schema.items()}
    if isinstance(schema.get("type"), str) and (schema["type"] in ("array", "object") or schema.get("x-nullable")):
        schema["type"] = [schema["type"], "null"]
    return schema


def main(path):
    with open(path, encoding="utf-8") as file:
        description = allow_null(yaml.safe_load(file))
    routes = sorted(description["paths"].items(), key=lambda route: "{" in route[0])
    checked, seen, problems = 0, set(), set()
    for line in sys.stdin:
        if not line.startswith("response "):
            continue
        method, target, status, body = json.loads(line[len("response "):])
        name, operation = next((name, each[method.lower()]) for name, each in routes
                               if method.lower() in each and re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", name), target))
        checked += 1
        seen.add((method, name))
        if status == 501:  # a refusal by gyre
            continue
        if status not in operation["responses"]:
            problems.add(f"{method} {name}: the status {status} is not listed")
        elif body is not None and "schema" in operation["responses"][status]:
            schema = {**operation["responses"][status]["schema"], "definitions": description["definitions"]}
            for error in jsonschema.Draft4Validator(schema).iter_errors(body):
                problems.add(f"{method} {name}: {'.'.join(map(str, error.path))}: {error.message[:100]}")
    print(*sorted(problems), f"{checked} responses of {len(seen)} endpoints, {len(problems)} differences", sep="\n")
    return 1 if problems or not checked else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
