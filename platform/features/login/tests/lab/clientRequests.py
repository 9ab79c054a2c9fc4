"""Compares requests, as JSON on stdin, with the operations of Authentik's client, and prints one line for each fault."""

import json
import pathlib
import re
import sys

import pydantic
from clientModels import model_named

requests = json.load(sys.stdin)
# The source of each function that builds a request, by method and path. They are too slow to import.
OPERATIONS = {
    re.search(r"method='(\w+)',\s+resource_path='(.+)'", source).groups(): source
    for area in {request["target"].split("/")[1] for request in requests}
    for source in pathlib.Path(sys.argv[1], f"authentik_client/api/{area}_api.py").read_text().split("def _")[2:]
}


def faults_of(method: str, target: str, query: list[str], body: str) -> list[str]:
    found = [
        source
        for (verb, path), source in OPERATIONS.items()
        if verb == method and re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", path), target)
    ]
    if not found:
        return ["no operation"]
    source = OPERATIONS.get((method, target), found[0])
    faults = [f"no filter {key}" for key in query if f"_query_params.append(('{key}'," not in source]
    if body.startswith("{"):
        model = model_named(re.search(r"_body_params = (\w+)", source)[1].replace("_", ""))
        try:
            model.model_validate_json(body, extra="forbid")
        except pydantic.ValidationError as error:
            faults += [f"{fault['loc'][0]} {fault['type']}" for fault in error.errors()]
    return faults


for request in requests:
    for fault in faults_of(**request):
        print(request["method"], request["target"], fault)
