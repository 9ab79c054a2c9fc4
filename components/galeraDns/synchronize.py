# Writes the static records that differ in PowerDNS. Its arguments are the parts of one packed JSON document: see `Task` in
# synchronize.ts. It deletes only records of ExternalDNS and of obsolete objects. Each name changes in one transaction.

import base64, gzip, json, os, re, sys, time, urllib.error, urllib.request

task = json.loads(gzip.decompress(base64.b64decode("".join(sys.argv[1:]))))


def call(method, zone, body=None):
    headers = {"X-API-Key": os.environ["PDNS_API_KEY"], "Content-Type": "application/json"}
    data = body and json.dumps(body).encode()
    request = urllib.request.Request(os.environ["ZONES_URL"] + zone, data, headers, method=method)
    return json.loads(urllib.request.urlopen(request, timeout=30).read() or "{}")


def mark(name, kind):
    return kind.lower() + "-edns." + name.replace("*", "_wildcard"), "TXT"


def zone_of(name):
    return max((zone for zone in task["zones"] if ("." + name).endswith("." + zone)), key=len)


def patches(zone):
    """For each name, the record sets to write by name and type. No values delete one."""
    live = {
        (one["name"], one["type"]): (one["ttl"], sorted(r["content"] for r in one["records"] if not r["disabled"]))
        for one in call("GET", zone)["rrsets"]
    }
    routes = set()
    for (name, kind), (_, values) in live.items():
        found = re.fullmatch(r"(a|aaaa|cname)-edns\.(.+)", name)
        if found and kind == "TXT" and "external-dns/owner=" + task["owner"] in re.split('[",]', "".join(values)):
            routes.add((found[2].replace("_wildcard", "*"), found[1].upper()))
    wanted = {(r["name"], r["type"]): (r["ttl"], sorted(r["records"])) for r in task["records"] if r["zone"] == zone}
    for name, kind in routes:
        ttl, values = live.get((name, kind), (0, []))
        if "retarget" in task and values == task["retarget"][0]["values"] and zone_of(name) == zone:
            target = task["retarget"][1]
            wanted[name, target["type"]] = ttl, target["values"]
            wanted[mark(name, target["type"])] = live[mark(name, kind)]
    obsolete = {(r["name"], r["type"]) for r in task["obsolete"] if r["zone"] == zone}
    result = {}
    for name, kind in routes | obsolete:
        kinds = {other for one, other in wanted if one == name}
        is_taken = kind in kinds or (kinds and "CNAME" in kinds | {kind})
        if name in task["routes"] and not kinds & {"A", "AAAA", "CNAME"} and (name, kind) in routes:
            is_taken = False
        if is_taken or zone_of(name) != zone:
            stale = [(name, kind)] + [mark(name, kind)] * ((name, kind) in routes)
            result.setdefault(name, {}).update({key: (0, []) for key in stale if key in live and key not in wanted})
    owners = {mark(name, kind): name for name, kind in wanted}
    for key, content in wanted.items():
        if live.get(key) != content:
            result.setdefault(owners.get(key, key[0]), {})[key] = content
    return {name: patch for name, patch in result.items() if patch}


def attempt(subject, work, *args):
    try:
        return work(*args)
    except urllib.error.HTTPError as error:
        text = re.sub(r'^\{"error": "(.*)"\}$', r"\1", error.read().decode().strip())
        (refusals if error.code == 422 else failures).append(f"{subject} PowerDNS answered {error.code}: {text}")
    except OSError as error:
        failures.append(f"{subject} the PowerDNS API does not respond: {error}")


# A pass after each change undoes what ExternalDNS had planned before it.
for seconds in (0, 2, 2, 4, 8, 16):
    time.sleep(seconds)
    refusals, failures, has_changed = [], [], False
    for zone in task["zones"]:
        for name, patch in (attempt(zone[:-1] + ":", patches, zone) or {}).items():
            sets = [
                {"name": one, "type": kind, "ttl": ttl, "changetype": "REPLACE" if values else "DELETE",
                 "records": [{"content": value, "disabled": False} for value in values]}
                for (one, kind), (ttl, values) in patch.items()
            ]
            has_changed |= attempt(name[:-1] + ":", call, "PATCH", zone, {"rrsets": sets}) is not None
    if not has_changed and not failures:
        break
sys.exit("\n".join(refusals + failures) or None)
