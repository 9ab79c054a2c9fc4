import { otherChanges } from "../../../cli/deploy/nodes/otherChanges";

const app = "urn:pulumi:mine::hybrid::hybrid:app:App::prod-app-web";
const service =
  "urn:pulumi:mine::hybrid::hybrid:app:App$kubernetes:core/v1:Service::prod-app-web-service";
const record =
  "urn:pulumi:mine::hybrid::hybrid:dns:GaleraDns$kubernetes:dns.cav.enablers.ob/v1alpha2:RRset::mx";
const configuration = (node: string): string =>
  `urn:pulumi:mine::hybrid::hybrid:cluster:TalosNode$talos:machine/configurationApply:ConfigurationApply::${node}`;
const stack = {
  stack: "mine",
  command: "hybrid replace-node worker --stack mine",
  resources: [{ urn: service, type: "", parent: app }],
};

it("names each pending removal once, without the parts of a removed component", () => {
  const output = [service, app, record, app]
    .map(
      (urn) =>
        `    error: Resource '${urn}' will be destroyed but was not specified in --target list.`,
    )
    .join("\n");
  expect(otherChanges(stack, output)).toEqual([
    expect.stringMatching(
      /^Pulumi.mine.yaml removes App prod-app-web, RRset mx, which .* Fix: undo .* worker --stack mine. has ended/,
    ),
  ]);
});

it("names a pending addition that the node depends on", () => {
  const output = `error: Resource '${configuration("worker")}' depends on '${configuration("cp-3")}' which was was not specified in --target list.`;
  expect(otherChanges(stack, output)).toEqual([
    expect.stringContaining("adds ConfigurationApply cp-3, which"),
  ]);
});

it("leaves other errors to the engine", () => {
  expect(otherChanges(stack, "error: preview failed")).toEqual([]);
});
