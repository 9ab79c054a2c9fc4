# The start of each script for the image of Authentik, with the standard library only. It calls the API in the cluster.

import json, os, sys, time, urllib.error, urllib.parse, urllib.request

class Failure(Exception):
    pass

def call(method, path, body=None, kind="application/json"):
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    headers = {"Authorization": "Bearer " + os.environ["HYBRID_TOKEN"], "Content-Type": kind}
    request = urllib.request.Request(os.environ["HYBRID_URL"] + "/api/v3" + path, data, headers, method=method)
    try:
        with urllib.request.urlopen(request, timeout=300) as response:
            return json.loads(response.read() or "null")
    except urllib.error.HTTPError as error:
        raise Failure(f"{method} {path}: {error.code} {error.read().decode(errors='replace')}")
    except (OSError, ValueError) as error:
        raise Failure(f"{method} {path}: {error}")

def listed(collection, **query):
    page, found = 1, []
    while page:
        answer = call("GET", collection + "?" + urllib.parse.urlencode({**query, "page": page}))
        found += answer["results"]
        page = answer["pagination"]["next"]
    return found

def delete(path):
    try:
        call("DELETE", path)
    except Failure as failure:
        # It has expired meanwhile, or was deleted with its session.
        if getattr(failure.__context__, "code", None) != 404:
            raise

def factors_of(user):
    return call("GET", f"/authenticators/admin/all/?user={user['pk']}")

def log_out(user):
    for session in listed("/core/authenticated_sessions/", user__username=user["username"]):
        delete(f"/core/authenticated_sessions/{session['uuid']}/")
    for token in listed("/oauth2/refresh_tokens/", user=user["pk"]):
        delete(f"/oauth2/refresh_tokens/{token['pk']}/")

# Authentik compares neither a session nor a token with the password. Links are tokens too.
def revoke(user, keep_links=False):
    log_out(user)
    for token in listed("/core/tokens/", user__username=user["username"]):
        is_link = token["intent"] not in ("api", "app_password")
        if token["identifier"] != "__OWN_TOKEN__" and not (keep_links and is_link):
            delete(f"/core/tokens/{token['identifier']}/")

def replace_password(user, password):
    call("POST", f"/core/users/{user['pk']}/set_password/", {"password": password})
    revoke(user)

def delete_factors(user):
    factors = factors_of(user)
    for factor in factors:
        kind = factor["type"].split(".")[1].lower().removesuffix("device")
        call("DELETE", f"/authenticators/admin/{kind}/{factor['pk']}/")
    return factors
