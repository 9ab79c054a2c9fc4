import { X509Certificate, createPrivateKey } from "node:crypto";
import { clientCertificate } from "../../../components/shared/certificates/clientCertificate";
import { certificateAuthority, ed25519 } from "../../support/controlPlanes";

const validity = {
  notBefore: new Date("2026-01-01T00:00:00Z"),
  notAfter: new Date("2027-01-01T00:00:00Z"),
};

describe.each([
  ["Kubernetes", undefined],
  ["Talos", ed25519],
])("client certificate of the %s CA", (_, algorithm) => {
  it("is signed by the CA, matches its private key and has the given validity", async () => {
    const authority = await certificateAuthority(algorithm);
    const client = await clientCertificate(authority, "O=os:admin", validity);
    const certificate = new X509Certificate(client.certificatePem);
    const issuer = new X509Certificate(authority.certificatePem);
    expect(certificate.verify(issuer.publicKey)).toBe(true);
    expect(certificate.checkIssued(issuer)).toBe(true);
    expect(certificate.checkPrivateKey(createPrivateKey(client.privateKeyPem))).toBe(true);
    expect(certificate.subject).toBe("O=os:admin");
    expect(new Date(certificate.validFrom)).toEqual(validity.notBefore);
    expect(new Date(certificate.validTo)).toEqual(validity.notAfter);
    expect(certificate.keyUsage).toEqual(["1.3.6.1.5.5.7.3.2"]);
  });

  it("is the same for the same arguments", async () => {
    const authority = await certificateAuthority(algorithm);
    const sign = (subject = "O=os:admin", notAfter = validity.notAfter) =>
      clientCertificate(authority, subject, { ...validity, notAfter });
    const first = await sign();
    expect(await sign()).toEqual(first);
    for (const other of [await sign("O=os:reader"), await sign(undefined, new Date(2e12))]) {
      expect(other.certificatePem).not.toBe(first.certificatePem);
      expect(other.privateKeyPem).not.toBe(first.privateKeyPem);
    }
  });
});
