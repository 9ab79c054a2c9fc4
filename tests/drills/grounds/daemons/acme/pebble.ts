import { webcrypto } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { text } from "node:stream/consumers";
import { ecdsa } from "../../../../../base/secrets/signer";
import * as x509 from "../../../../../base/secrets/x509";
import { readyTimeoutSeconds } from "../timeouts";
import { programOf } from "../prerequisites";
import { Daemon, type Host } from "../segment";
import { ports } from "../dns/stage";
import { until } from "../command";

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

/** The body of a response of Pebble; undefined if the request fails. */
const download = (url: string, ca: string): Promise<string | undefined> =>
  new Promise((resolve) => {
    get(url, { ca, agent: false }, (response) => {
      resolve(text(response));
    }).on("error", () => {
      resolve(undefined);
    });
  });

export interface Pebble {
  /** URL of the ACME directory. */
  readonly url: string;
  /** File with the root of its HTTPS server. */
  readonly trustFile: string;
  /** Root of the certificates that it issues, in PEM. */
  readonly issuingRoot: string;
}

/** Starts Pebble, the test server of Let's Encrypt. It queries only the name server on its host. */
export async function startPebble(
  host: Host,
  parentDirectory: string,
  dnsPort: number = ports.dns,
): Promise<Pebble> {
  const { address } = host;
  const directory = `${parentDirectory}/pebble`;
  mkdirSync(directory);
  const { certificate, key } = await serverCertificate(address);
  const [trustFile, keyFile, file] = ["cert.pem", "key.pem", "pebble.json"].map(
    (name) => `${directory}/${name}`,
  ) as [string, string, string];
  writeFileSync(trustFile, certificate);
  writeFileSync(keyFile, key, { mode: 0o600 });
  const pebble = {
    listenAddress: `${address}:14000`,
    managementListenAddress: `${address}:15000`,
    certificate: trustFile,
    privateKey: keyFile,
    httpPort: 80,
    tlsPort: 443,
    keyAlgorithm: "ecdsa",
    retryAfter: { authz: 1, order: 1 },
  };
  writeFileSync(file, JSON.stringify({ pebble }));
  const dnsServer = `-dnsserver=${address}:${dnsPort}`;
  // Without a delay before a validation, and without reuse of earlier validations.
  const environment = ["PEBBLE_VA_NOSLEEP=1", "PEBBLE_AUTHZREUSE=0"];
  const command = [programOf("pebble"), "-strict", dnsServer, "-config", file];
  Daemon.start(host, ["env", ...environment, ...command], `${directory}/pebble.log`);
  const url = `https://${address}:14000/dir`;
  let issuingRoot = "";
  const isUp = async (): Promise<boolean> => {
    issuingRoot = (await download(`https://${address}:15000/roots/0`, certificate)) ?? "";
    return issuingRoot !== "" && (await download(url, certificate)) !== undefined;
  };
  if ((await until(isUp, readyTimeoutSeconds)) === undefined)
    throw new Error("Pebble does not start");
  return { url, trustFile, issuingRoot };
}
