import { validate } from "../../../config/validate";
import { checkContext, outcomes } from "../../../tests/cli/doctor/checkContext";
import { exampleInput } from "../../../tests/support/examples";
import { type Answer, stateText } from "../../../tests/support/fakePulumi";
import { postgres } from "..";
import doctor from "../doctor";
import { ran } from "../../../tests/support/runHybrid";

const stateWith =
  (name: string): Answer =>
  () => {
    const inputs = { kind: "Cluster", metadata: { namespace: "databases", name } };
    return {
      stdout: stateText([{ urn: "urn", type: "kubernetes:postgresql.cnpg.io/v1:Cluster", inputs }]),
    };
  };

it.each<[string, Answer, string]>([
  ["the state lacks it", stateWith("other"), "ok postgres"],
  ["the state has it", stateWith("postgres"), "unknown disk of postgres"],
  ["the state cannot be read", () => ({ code: 255 }), "unknown disk of postgres"],
])("the doctor reports a cluster that Kubernetes lacks, if %s", async (_, pulumi, expected) => {
  const context = checkContext({
    origin: "http://127.0.0.1:1",
    outputs: { kubeconfig: "of a cluster" },
    run: () => ran({ code: 1, stdout: "", stderr: 'namespaces "databases" not found' }),
    pulumi,
  });
  const apps = [
    { name: "wiki", image: "ghcr.io/me/wiki:1.4.2", site: "vps", database: "postgres" },
  ];
  const { settings = context.settings } = validate(
    { ...exampleInput("hybrid"), apps },
    { postgres },
  );
  const findings = await Promise.all(doctor.map((check) => check.run({ ...context, settings })));
  expect(outcomes(findings.flat())).toEqual([expected]);
});
