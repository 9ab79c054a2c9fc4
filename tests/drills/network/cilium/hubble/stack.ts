import { root } from "../../../../../base/root";
import type { ApiObject } from "../../../../../lab/kubernetes/apiObject";
import { exampleText } from "../../../../support/examples";
import type { Workload } from "../../../../support/workloads";
import { type Example, renderExample } from "../../../grounds/cilium/example";

export const application = "blog";

/** Two VPS and a worker at home, so that the relay reaches agents of both sites. */
const stackText = (
  section: string,
): string => `${exampleText("hybrid").replace(/^ *hybrid:gateway:[^]*/m, "")}
  hybrid:apps:
    - { name: ${application}, site: home, image: example.org/app:1, port: 8080, hostname: blog.example.org }
  ${section}
`;

function onEachNode(workload: Workload): Workload {
  const { nodeSelector: _site, affinity: _affinity, ...spec } = workload.spec;
  return { ...workload, spec, object: { ...workload.object, kind: "DaemonSet" } };
}

/** Only the network, cert-manager and the application get pods from the stage. Hubble has its Deployments. */
async function render(section: string): Promise<Example> {
  const example = await renderExample("hybrid", root, stackText(section));
  const platform = example.workloads.filter(({ id }) =>
    /^(kube-system\/(cilium|coredns)|cert-manager\/cert-manager$)/.test(id),
  );
  const ofApplication = example.workloads.filter(({ namespace }) => namespace === application);
  return { ...example, workloads: [...platform, ...ofApplication.map(onEachNode)] };
}

export const renderWithHubble = (): Promise<Example> => render("hybrid:hubble: {}");
export const renderWithoutHubble = (): Promise<Example> => render("");

/** Those of the feature, and the Service that Cilium's chart adds for the relay. */
export const hubbleObjects = ({ objects }: Example): readonly ApiObject[] =>
  objects.filter(({ metadata }) => metadata.name.includes("hubble"));
