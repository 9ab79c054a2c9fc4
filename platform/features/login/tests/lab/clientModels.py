"""Validates the entries of a blueprint, as JSON on stdin, and prints one line for each fault."""

import importlib
import json
import pkgutil
import sys
import types
import typing

import pydantic

# The package's own modules would import all of its models, which takes ten seconds.
for package in ("authentik_client", "authentik_client.models"):
    sys.modules[package] = types.ModuleType(package)
    sys.modules[package].__path__ = [f"{sys.argv[1]}/{package.replace('.', '/')}"]

MODULES = {
    one.name.replace("_", ""): one.name
    for one in pkgutil.iter_modules(sys.modules["authentik_client.models"].__path__)
}
# Authentik adds this field to its serializer in blueprints only.
BLUEPRINT_FIELDS = {("authentik_core.token", "key")}


def model_named(name: str) -> typing.Any:
    module = importlib.import_module(f"authentik_client.models.{MODULES[name]}")
    return next(value for key, value in vars(module).items() if key.lower() == name)


def validate(entry: dict[str, typing.Any]) -> None:
    model = model_named("modelenum")(entry["model"]).value
    request = model_named(f"{'patched' if entry['exists'] else ''}{model.split('.')[1]}request")
    fields = {key: value for key, value in entry["fields"].items() if (model, key) not in BLUEPRINT_FIELDS}
    request.model_validate_json(json.dumps(fields), extra="forbid")


if __name__ == "__main__":
    for entry in json.load(sys.stdin):
        try:
            validate(entry)
        except pydantic.ValidationError as error:
            for fault in error.errors():
                print(entry["model"], ".".join(map(str, fault["loc"])), fault["type"])
