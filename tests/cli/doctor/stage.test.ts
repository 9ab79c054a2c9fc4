import { stringify } from "yaml";
import { clientCertificate } from "../../../components/shared/certificates/clientCertificate";
import { validFor } from "../../../components/shared/certificates/validity";
import { certificateAuthority, ed25519, startControlPlane } from "../../support/controlPlanes";
import { checkContext, runCheck } from "./checkContext";

const address = "127.61.7.2";

it.each([
  ["running", "ok"],
  ["booting", "problem"],
])("reports a node in the stage %s as %s", async (stage, outcome) => {
  const talos = await certificateAuthority(ed25519, [address]);
  const pems = await clientCertificate(talos, "O=os:admin", validFor(60));
  const [ca, crt, key] = [pems.authorityPem, pems.certificatePem, pems.privateKeyPem].map(btoa);
  const outputs = {
    nodes: [{ name: "worker", site: "home", role: "worker", address }],
    talosconfig: stringify({ context: "own", contexts: { own: { ca, crt, key } } }),
  };
  const node = await startControlPlane(address, { talos, kubernetes: talos }, undefined);
  node.answers.stage = stage;
  const context = checkContext({ origin: `http://${address}`, outputs });
  expect(await runCheck(context, "nodes").finally(() => node.close())).toMatchObject([{ outcome }]);
});
