import { type JsonObject, objectsAt, textAt } from "../../../base/json";
import { neededCoreSecrets } from "../../../config/model/cluster/neededSecrets";
import { smtpOf } from "../../../platform/mail/section";
import { validate } from "../../../platform/settings/validate";
import { packViolations } from "../../features/packViolations";
import { exampleInput } from "../../support/examples";
import { recordStack } from "../../support/featureExamples";

const relay = { host: "smtp.example.net", username: "me", from: "cluster@example.org" };
const wiki = { name: "wiki", image: "ghcr.io/me/wiki:1.4.2", site: "home", egress: "none" };
const sectionsWith = (smtp?: object) => ({
  ...exampleInput("hybrid"),
  apps: [
    { ...wiki, smtp: true },
    { ...wiki, name: "blog" },
  ],
  ...(smtp && { smtp }),
});

describe("hybrid:smtp", () => {
  it.each([
    [undefined, "starttls"],
    [465, "tls"],
  ])("encrypts on port %s with %s", (port, security) => {
    const { settings = {} } = validate(sectionsWith({ ...relay, port }));
    expect(smtpOf(settings)).toMatchObject({ security });
  });

  it("needs the password only with a user", () => {
    const keysOf = (smtp: object) => neededCoreSecrets({ smtp }).map(({ key }) => key);
    expect(keysOf(relay)).toContain("smtpPassword");
    expect(keysOf({ host: relay.host })).not.toContain("smtpPassword");
  });

  it.each([
    [undefined, "apps[0].smtp"],
    [{ ...relay, security: "none" }, "smtp.security"],
  ])("rejects the relay %j at %s", (smtp, path) => {
    expect(validate(sectionsWith(smtp)).problems).toMatchObject([{ path }]);
  });

  it("gives variables, password and egress only to an application that asks", async () => {
    const sections = sectionsWith(relay);
    const { requests } = await recordStack(sections, {});
    const objectsOf = (namespace: string, kind: string): readonly JsonObject[] =>
      requests
        .filter(({ type }) => type.endsWith(`:${kind}`))
        .map(({ properties }) => properties)
        .filter((one) => textAt(one, "metadata", "namespace") === namespace);
    const [container] = objectsAt(
      objectsOf("wiki", "Deployment")[0],
      "spec",
      "template",
      "spec",
      "containers",
    );
    const secretKeyRef = { name: "smtp-credentials", key: "password" };
    expect(objectsAt(container, "env")).toEqual(
      expect.arrayContaining([
        { name: "SMTP_HOST", value: relay.host },
        { name: "SMTP_PASSWORD", valueFrom: { secretKeyRef } },
      ]),
    );
    expect(JSON.stringify(objectsOf("wiki", "Secret"))).toContain("secret of smtpPassword");
    expect(JSON.stringify(objectsOf("wiki", "CiliumNetworkPolicy"))).toContain(relay.host);
    const ofBlog = ["Deployment", "Secret", "CiliumNetworkPolicy"].map((kind) =>
      objectsOf("blog", kind),
    );
    expect(JSON.stringify(ofBlog)).not.toMatch(/smtp/i);
    expect(await packViolations(sections, requests)).toEqual([]);
  });
});
