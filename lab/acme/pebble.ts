import { webcrypto } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { ecdsa } from "../../config/certificates/signer";
import * as x509 from "../../config/certificates/x509";
import { readyTimeoutSeconds } from "../daemons/timeouts";
import { programOf } from "../daemons/prerequisites";
import { Daemon } from "../daemons/segment";
import { type NameServer, ports } from "../dns/stage";
import { until } from "../daemons/command";

const dayMilliseconds = 24 * 3_600_000;

/** A self-signed certificate of the ACME server, which its client trusts directly. */
async function serverCertificate(address: string) {
  x509.cryptoProvider.set(webcrypto);
  const keys = await webcrypto.subtle.generateKey(ecdsa, true, ["sign", "verify"]);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: "CN=pebble",
    notBefore: new Date(Date.now() - dayMilliseconds),
    notAfter: new Date(Date.now() + dayMilliseconds),
    keys,
    signingAlgorithm: ecdsa,
    extensions: [
      new x509.BasicConstraintsExtension(true, undefined, true),
      new x509.SubjectAlternativeNameExtension([{ type: "ip", value: address }]),
    ],
  });
  const key = await webcrypto.subtle.exportKey("pkcs8", keys.privateKey);
  return {
    certificate: certificate.toString("pem"),
    key: x509.PemConverter.encode(key, "PRIVATE KEY"),
  };
}

/**
 * Starts Pebble, the test server of Let's Encrypt. It queries only the given name server.
 *
 * @returns the arguments of its client
 */
export async function startPebble({ server, address }: NameServer): Promise<readonly string[]> {
  const directory = `${server.directory}/pebble`;
  mkdirSync(directory);
  const { certificate, key } = await serverCertificate(address);
  const [trustFile, keyFile, file] = ["cert.pem", "key.pem", "pebble.json"].map(
    (name) => `${directory}/${name}`,
  ) as [string, string, string];
  writeFileSync(trustFile, certificate);
  writeFileSync(keyFile, key, { mode: 0o600 });
  const pebble = {
    listenAddress: `${address}:14000`,
    certificate: trustFile,
    privateKey: keyFile,
    httpPort: 80,
    tlsPort: 443,
    keyAlgorithm: "ecdsa",
    retryAfter: { authz: 1, order: 1 },
  };
  writeFileSync(file, JSON.stringify({ pebble }));
  const dnsServer = `-dnsserver=${address}:${ports.dns}`;
  // Without a delay before a validation, and without reuse of earlier validations.
  const environment = ["PEBBLE_VA_NOSLEEP=1", "PEBBLE_AUTHZREUSE=0"];
  const command = [programOf("pebble"), "-strict", dnsServer, "-config", file];
  Daemon.start(server.host, ["env", ...environment, ...command], `${directory}/pebble.log`);
  const url = `https://${address}:14000/dir`;
  const isUp = (): Promise<boolean> =>
    new Promise((resolve) => {
      get(url, { ca: certificate, agent: false }, (response) => {
        response.resume();
        resolve(true);
      }).on("error", () => {
        resolve(false);
      });
    });
  if ((await until(isUp, readyTimeoutSeconds)) === undefined)
    throw new Error("Pebble does not start");
  return [`-directory=${url}`, `-trust=${trustFile}`];
}
