import { managedScopes, peoplePath, prefix, signingKey } from "./blueprint";
import { defaults } from "./flows";

/* Python for the image of Authentik, with the standard library only. The scripts call its API in the cluster. */

const api = String.raw`import json, os, sys, time, urllib.error, urllib.parse, urllib.request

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
`;

/** What the blueprint refers to, as queries of the API. */
const prerequisites = [
  ...[defaults.authentication, defaults.authorization, defaults.invalidation].map((slug) => [
    "/flows/instances/",
    { slug },
  ]),
  ...[defaults.identification, defaults.password, defaults.prompt, defaults.write].map((name) => [
    "/stages/all/",
    { name },
  ]),
  ...managedScopes.map((managed) => ["/propertymappings/provider/scope/", { managed }]),
  ["/core/brands/", { default: "true" }],
];

/**
 * Applies `blueprint.yaml` of a directory, then withdraws the people, clients and access that `declared.json` lacks. Its
 * arguments are the directory, and the seconds to wait for Authentik. The import reports its result at once, unlike
 * a mounted blueprint.
 */
export const applyScript = String.raw`${api}
PEOPLE, REMOVED, PREFIX, KEY = ${JSON.stringify([peoplePath, `${peoplePath}-removed`, prefix, signingKey])}
directory, deadline = sys.argv[1], time.monotonic() + float(sys.argv[2])

def read(name):
    with open(os.path.join(directory, name), encoding="utf-8") as file:
        return file.read()

declared, secrets = json.loads(read("declared.json")), json.loads(read("secrets.json"))

def wait_for(collection, query):
    while True:
        try:
            if listed(collection, **query):
                return
            reason = f"Authentik has not created {collection} {query}"
        except Failure as failure:
            reason = str(failure)
        if time.monotonic() >= deadline:
            raise Failure(reason)
        print("waiting:", reason[:200], flush=True)
        time.sleep(min(5, max(0, deadline - time.monotonic())))

def import_blueprint():
    text = read("blueprint.yaml") + "context: " + json.dumps(secrets) + "\n"
    boundary = os.urandom(16).hex()
    head = 'Content-Disposition: form-data; name="file"; filename="hybrid.yaml"'
    body = f"--{boundary}\r\n{head}\r\n\r\n{text}\r\n--{boundary}--\r\n".encode()
    result = call("POST", "/managed/blueprints/import/", body, "multipart/form-data; boundary=" + boundary)
    if result["success"] is not True:
        events = [log["event"] for log in result["logs"] if log["log_level"] not in ("debug", "info")]
        raise Failure("the blueprint is rejected: " + "; ".join(events))

# A refresh checks neither the groups of its client nor the second factor, and renews its token without end.
def withdraw_access(user):
    groups = {group["name"] for group in user["groups_obj"]}
    needs_factor = declared["secondFactor"] == "everyone" or groups.intersection(declared["secondFactor"])
    if needs_factor and not any(factor["confirmed"] for factor in factors_of(user)):
        return log_out(user)
    closed = [PREFIX + client for client, admitted in declared["clients"].items() if groups.isdisjoint(admitted)]
    for token in listed("/oauth2/refresh_tokens/", user=user["pk"]) if closed else []:
        if token["provider"]["name"] in closed:
            delete(f"/oauth2/refresh_tokens/{token['pk']}/")

def apply():
    for collection, query in ${JSON.stringify(prerequisites)}:
        wait_for(collection, query)
    if not listed("/crypto/certificatekeypairs/", name=KEY):
        call("POST", "/crypto/certificatekeypairs/generate/", {"common_name": KEY, "validity_days": 36500, "alg": "rsa"})
    # Deactivation revokes sessions and tokens. It comes first, so that a faulty blueprint does not delay it.
    for user in listed("/core/users/", path=PEOPLE):
        if user["username"] not in declared["people"]:
            call("PATCH", f"/core/users/{user['pk']}/", {"is_active": False, "groups": [], "path": REMOVED})
            print("deactivated", user["username"])
    for user in listed("/core/users/", path=REMOVED):
        if user["username"] in declared["people"]:
            call("PATCH", f"/core/users/{user['pk']}/", {"is_active": True, "path": PEOPLE})
    import_blueprint()
    for user in listed("/core/users/", is_active="true", include_groups="true"):
        withdraw_access(user)
    for provider in listed("/providers/oauth2/"):
        if provider["name"].startswith(PREFIX) and provider["client_id"] not in declared["clients"]:
            if provider.get("assigned_application_slug"):
                call("DELETE", f"/core/applications/{provider['assigned_application_slug']}/")
            for policy in listed("/policies/expression/", name=provider["name"]):
                call("DELETE", f"/policies/expression/{policy['pk']}/")
            call("DELETE", f"/providers/oauth2/{provider['pk']}/")
            print("deleted the client", provider["client_id"])
    print("the blueprint is applied")

try:
    apply()
except Failure as failure:
    message = str(failure)
    for secret in secrets.values():
        message = message.replace(secret, "<secret>")
    sys.exit(f"hybrid:login: {message[:1500]}. Fix: see docs/login.md#when-the-blueprint-fails")
`;

/** A script for the user in its argument. `steps` is indented once. */
const forUser = (steps: string): string => String.raw`${api}
try:
    user = next((one for one in listed("/core/users/", username=sys.argv[1]) if one["is_active"]), None)
    if not user:
        sys.exit(f"username: expected an active user of Authentik, got {json.dumps(sys.argv[1])}. Fix: add the person to hybrid:login.people, and run 'hybrid up'")
${steps}
except Failure as failure:
    sys.exit(f"hybrid:login: {str(failure)[:500]}. Fix: run 'hybrid up'; if it fails, see docs/login.md#when-the-blueprint-fails")
`;

/** Prints the path and query of a link that sets the password. Authentik would extend an earlier link. */
export const linkScript = forUser(`
    for token in listed("/core/tokens/", user__username=user["username"]):
        if token["identifier"].startswith((user["uid"] + "-password-reset", "ak-email-stage-")):
            delete(f"/core/tokens/{token['identifier']}/")
    link = call("POST", f"/core/users/{user['pk']}/recovery/", {"token_duration": "hours=24"})["link"]
    parts = urllib.parse.urlsplit(link)
    print(parts.path + "?" + parts.query)`);

/** Deletes the second factors, and prints their number. A lost device can have a session too. */
export const resetFactorScript = forUser(`
    factors = factors_of(user)
    for factor in factors:
        kind = factor["type"].split(".")[1].lower().removesuffix("device")
        call("DELETE", f"/authenticators/admin/{kind}/{factor['pk']}/")
    log_out(user)
    print(len(factors))`);
