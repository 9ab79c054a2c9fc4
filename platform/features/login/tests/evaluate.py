"""Evaluates an expression as Authentik does, for alice at 192.0.2.1. Prints its result, and whether the flow keeps her."""

import json
import sys
import textwrap
from datetime import datetime, timedelta, timezone
from ipaddress import ip_address
from types import SimpleNamespace

case = json.load(sys.stdin)


class Events(list):
    def filter(self, created__gte: datetime | None = None, **fields: str) -> "Events":
        now = datetime.now(timezone.utc)
        recent = [one for one in self if not created__gte or now - timedelta(minutes=one["age"]) >= created__gte]
        return Events(one for one in recent if fields.items() <= one.items())

    def exists(self) -> bool:
        return len(self) > 0

    def count(self) -> int:
        return len(self)


sys.modules["authentik.events.models"] = SimpleNamespace(Event=SimpleNamespace(objects=Events(case.get("events", []))))
user = SimpleNamespace(username="alice", groups=case.get("groups", []))
flow = {"pending_user": user, **case.get("flow", {})}
if not case.get("hasPerson", True):
    del flow["pending_user"]
names = {
    "request": SimpleNamespace(user=user, context={"flow_plan": SimpleNamespace(context=flow), **flow}),
    "ak_client_ip": ip_address("192.0.2.1"),
    "ak_is_group_member": lambda member, name: name in member.groups,
}
exec("def handler():\n" + textwrap.indent(case["expression"], "    "), names)
print(json.dumps({"runs": names["handler"](), "hasPerson": "pending_user" in flow}))
