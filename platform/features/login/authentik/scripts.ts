import { scriptFile } from "../../../../base/kubernetes/scriptFile";
import {
  firstAdministrator,
  managedScopes,
  peoplePath,
  prefix,
  serviceAccount,
  signingKey,
} from "./blueprint";
import { defaults } from "./flows";

const api = scriptFile(__dirname, "api.py", { OWN_TOKEN: serviceAccount });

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

/** Its arguments are the directory of the blueprint, and the seconds to wait for Authentik. */
export const applyScript = `${api}\n${scriptFile(__dirname, "apply.py", {
  NAMES: JSON.stringify([
    peoplePath,
    `${peoplePath}-removed`,
    prefix,
    signingKey,
    firstAdministrator,
  ]),
  PREREQUISITES: JSON.stringify(prerequisites),
})}`;

/** A script for the user in its argument. `steps` is indented once. */
const forUser = (steps: string): string => String.raw`${api}
try:
    user = next((one for one in listed("/core/users/", username=sys.argv[1]) if one["is_active"]), None)
    if not user:
        sys.exit(f"username: expected an active user of Authentik, got {json.dumps(sys.argv[1])}. Fix: add the person to hybrid:login.people, and run 'hybrid up'")
${steps}
except Failure as failure:
    sys.exit(f"hybrid:login: {str(failure)[:500]}. Fix: apply the blueprint (docs/features/login.md#changes-in-the-web-interface), and repeat this command")
`;

/** Prints the path and query of a link that sets the password. With the old one, a thief would log in again at once. */
export const linkScript = forUser(`
    def create_link():
        return call("POST", f"/core/users/{user['pk']}/recovery/", {"token_duration": "hours=24"})["link"]
    create_link()  # If Authentik can create none, the password stays.
    replace_password(user, os.urandom(32).hex())
    parts = urllib.parse.urlsplit(create_link())
    print(parts.path + "?" + parts.query)`);

/** Deletes the second factors, and prints their number. A lost device can have a session too. */
export const resetFactorScript = forUser(`
    factors = delete_factors(user)
    revoke(user, keep_links=True)
    print(len(factors))`);
