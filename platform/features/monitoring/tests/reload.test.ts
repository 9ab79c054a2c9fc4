import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { validate } from "../../../settings/validate";
import { settingsInput } from "../../../../tests/support/settings";
import { features } from "../..";

it("asks Reloader to restart Grafana and the exporter of Galera with their Secrets, and leaves their pods as they are", () => {
  const monitoring = { hostname: "grafana.example.org" };
  const input = { ...settingsInput(), monitoring, login: { hostname: "id.example.org" } };
  const { settings, problems } = validate(input, features);
  expect(problems).toEqual([]);
  const plan = settings?.features?.find(({ key }) => key === "monitoring")?.plan as JsonObject;
  const reloaded = objectsAt(plan, "objects").flatMap((object) => {
    const secrets = textAt(
      object,
      "metadata",
      "annotations",
      "secret.reloader.stakater.com/reload",
    );
    expect(JSON.stringify(object["spec"] ?? {})).not.toContain("stakater");
    return secrets === "" ? [] : [[textAt(object, "metadata", "name"), secrets]];
  });
  expect(Object.fromEntries(reloaded)).toEqual({
    grafana: "grafana-admin,login-grafana",
    "monitoring-galera": "galera-pdns-reader",
  });
});
