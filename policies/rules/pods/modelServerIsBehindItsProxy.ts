import type { ResourceValidationArgs } from "@pulumi/policy";
import { repositoryOf } from "../../read/images";
import { eachObject } from "../../read/kubernetesObjects";
import { listAt } from "../../../base/lists";
import { releaseRule } from "../../engine/releaseRule";
import type { Report } from "../../engine/rule";
import { checkEach, collectUnknowns } from "../../engine/unknown";
import { elementReaders, formatJson, valueAt } from "../../../base/values";
import { eachContainer, eachWorkload } from "../../read/workloads";

const hostVariable = "OLLAMA_HOST";

function checkContainer(subject: string, container: unknown, report: Report): void {
  const variables = listAt(container, "env");
  const host = variables.find((variable) => valueAt(variable, "name") === hostVariable);
  const value = valueAt(host, "value");
  if (!/^(?:https?:\/\/)?(?:127\.0\.0\.1|localhost|\[::1\])(?::\d+)?$/.test(String(value))) {
    const actual = `${hostVariable} is ${formatJson(value)}`;
    report({ subject, actual, expected: "an address of localhost" });
  }
  const ports = elementReaders(valueAt(container, "ports"));
  if (ports.length === 0) return;
  report({ subject, actual: "has a container port", expected: "the port of the proxy only" });
}

/** Ports of the Services that an Ingress leads to. */
function ingressPorts(object: unknown): readonly unknown[] {
  const backends = [
    valueAt(object, "spec", "defaultBackend"),
    ...elementReaders(valueAt(object, "spec", "rules")).flatMap((read) =>
      elementReaders(valueAt(read(), "http", "paths")).map((path) => valueAt(path(), "backend")),
    ),
  ];
  return backends.flatMap((backend) =>
    ["number", "name"].map((key) => valueAt(backend, "service", "port", key)),
  );
}

function checkServices(resource: ResourceValidationArgs, port: number, report: Report): void {
  eachObject(resource, (manifest) => {
    const { kind, object } = manifest;
    if (
      kind === "Ingress" &&
      ingressPorts(object).some((own) => own === port || own === "ollama")
    ) {
      const actual = `leads to the model server's port ${port}`;
      report({ subject: manifest.subject, actual, expected: "the proxy's port" });
    }
    if (kind === "Service") {
      checkEach(elementReaders(valueAt(object, "spec", "ports")), (read) => {
        const own = read();
        const target = valueAt(own, "targetPort") ?? valueAt(own, "port");
        if (target !== port && target !== String(port) && target !== "ollama") return;
        const actual = `leads to the model server's port ${formatJson(target)}`;
        report({ subject: manifest.subject, actual, expected: "the proxy's port" });
      });
    }
    if (!/^(?:HTTP|GRPC|TLS|TCP)Route$/.test(kind)) return;
    checkEach(elementReaders(valueAt(object, "spec", "rules")), (read) => {
      for (const backend of elementReaders(valueAt(read(), "backendRefs"))) {
        if (valueAt(backend(), "port") !== port) continue;
        const actual = `leads to the model server's port ${port}`;
        report({ subject: manifest.subject, actual, expected: "the proxy's port" });
      }
    });
  });
}

/** Ollama has no authentication: every client of its port can use the GPU and delete models. */
export const modelServerIsBehindItsProxy = releaseRule(
  {
    name: "model-server-is-behind-its-proxy",
    description: "Ollama listens on localhost only, and no Service, route or Ingress leads to it.",
    severity: "critical",
    remediationSteps:
      "set `OLLAMA_HOST=127.0.0.1:11434`, remove the ports of its container, and lead to the port of the proxy.",
    thresholds: {
      modelPort: {
        type: "integer",
        minimum: 1,
        maximum: 65535,
        default: 11434,
        description: "TCP port of Ollama inside its pod.",
      },
    },
  },
  (resource, { modelPort }, report) => {
    collectUnknowns([
      () => {
        eachWorkload(resource, ({ subject, podSpec }) => {
          eachContainer(podSpec, ({ name, isInit, container }) => {
            const image = valueAt(container, "image");
            if (isInit || !/(?:^|\/)ollama$/.test(repositoryOf(String(image)))) return;
            checkContainer(`${subject} container '${name}'`, container, report);
          });
        });
      },
      () => {
        checkServices(resource, modelPort, report);
      },
    ]);
  },
);
