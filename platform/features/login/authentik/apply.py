# Follows api.py, and scripts.ts has the values. Applies `blueprint.yaml` of a directory, then withdraws the people, clients
# and access that `declared.json` lacks. The import reports its result at once, unlike a mounted blueprint.

import hashlib

PEOPLE, REMOVED, PREFIX, FIRST_KEY, FIRST_USER = __NAMES__
directory, deadline = sys.argv[1], time.monotonic() + float(sys.argv[2])

def read(name):
    with open(os.path.join(directory, name), encoding="utf-8") as file:
        return file.read()

declared, secrets = json.loads(read("declared.json")), json.loads(read("secrets.json"))
key, first_password = declared["signingKey"], os.environ["AUTHENTIK_BOOTSTRAP_PASSWORD"]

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
    # From 2026.11, `success` only means that the blueprint is valid.
    if result["success"] is not True or result.get("imported") is False:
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

# Authentik reads this password only into an empty database. An attribute records which one the account was given.
def rotate_first_password(user):
    digest = hashlib.sha256(first_password.encode()).hexdigest()
    given = user["attributes"].get("hybrid-bootstrap")
    if given == digest:
        return
    # An account without a record, under the first signing key, still has the password that Authentik read.
    if given or key != FIRST_KEY:
        replace_password(user, first_password)
        delete_factors(user)
        print("replaced the password of", FIRST_USER)
    call("PATCH", f"/core/users/{user['pk']}/", {"attributes": {**user["attributes"], "hybrid-bootstrap": digest}})

# Whoever had the former key from the database had its tokens too. They end first, so that a retry misses none.
def create_signing_key():
    for user in listed("/core/users/") if key != FIRST_KEY else []:
        if user["type"] in ("internal", "external"):
            revoke(user)
    call("POST", "/crypto/certificatekeypairs/generate/", {"common_name": key, "validity_days": 36500, "alg": "rsa"})
    print("created the signing key", key)

def apply():
    for collection, query in __PREREQUISITES__:
        wait_for(collection, query)
    # Deactivation comes first, so that a faulty blueprint does not delay it.
    for user in listed("/core/users/", path=PEOPLE):
        if user["username"] not in declared["people"]:
            call("PATCH", f"/core/users/{user['pk']}/", {"is_active": False, "groups": [], "path": REMOVED})
            print("deactivated", user["username"])
    for user in listed("/core/users/", path=REMOVED):
        if user["username"] in declared["people"]:
            call("PATCH", f"/core/users/{user['pk']}/", {"is_active": True, "path": PEOPLE})
        elif user["email"] and not user["is_active"]:
            revoke(user)
            # A login by address takes the first account that has it, active or not. Last, so that a retry revokes again.
            call("PATCH", f"/core/users/{user['pk']}/", {"email": ""})
    for user in listed("/core/users/", username=FIRST_USER):
        rotate_first_password(user)
    if not listed("/crypto/certificatekeypairs/", name=key):
        create_signing_key()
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
    # This default sends a hash of each address to Gravatar. Another value is the owner's choice.
    if call("GET", "/admin/settings/")["avatars"] == "gravatar,initials":
        call("PATCH", "/admin/settings/", {"avatars": "initials"})
    print("the blueprint is applied")

try:
    apply()
except Failure as failure:
    message = str(failure)
    for secret in [*secrets.values(), first_password]:
        message = message.replace(secret, "<secret>")
    sys.exit(f"hybrid:login: {message[:1500]}. Fix: see docs/features/login.md#when-the-blueprint-fails")
