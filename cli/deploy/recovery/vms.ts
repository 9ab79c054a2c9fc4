import type { ExportedState, StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Candidate, PreviewStep } from "../../stack/state/candidates";
import { withoutPlaceholders, withResource } from "../../stack/state/stateEdits";

/*
 * The official provider cannot import a VM of the program. An import waits up to 15 minutes for the guest
 * agent, which a node without a configuration does not run. It also resets the settings that Proxmox does
 * not store, so that the next destroy deletes the volumes of Kubernetes on the VM. A refresh keeps the
 * settings of the state. Therefore a VM is added to the state with the program's settings, and refreshed.
 */

export const isVm = ({ type }: Candidate): boolean => type === resourceType.homeVm;

/**
 * Adds VMs and their missing parent components to a state. Before the refresh, a VM counts as incompletely
 * created. Otherwise the next deployment could regard it as unchanged.
 */
export function withVms(
  state: ExportedState,
  steps: readonly PreviewStep[],
  vms: readonly Candidate[],
): ExportedState {
  return vms.reduce((current, vm) => {
    const planned = steps.find(({ urn }) => urn === vm.urn)?.newState;
    const inputs = withoutPlaceholders(planned?.inputs ?? {}) as Candidate["inputs"];
    const initErrors = ["'hybrid recover' has not read this VM"];
    // The ID in the state is the VM ID. An import would also need the name of the host.
    const id = String(vm.inputs["vmId"]);
    return withResource(current, steps, vm.urn, { id, inputs, outputs: inputs, initErrors });
  }, state);
}

/** The VMs that a refresh found. */
export interface ReadVms {
  /** VMs with the name of their node. */
  readonly own: readonly Candidate[];
  /** VMs with another name, which use a VM ID of the program. */
  readonly foreign: readonly { readonly vm: Candidate; readonly name: string }[];
}

/** Finds VMs in the state after a refresh, which removes those that do not exist. */
export function readVms(
  { deployment: { resources } }: ExportedState,
  vms: readonly Candidate[],
): ReadVms {
  const found = vms.flatMap((vm) => {
    const resource = resources.find(({ urn }) => urn === vm.urn);
    return resource === undefined ? [] : [{ vm, name: String(resource.outputs?.["name"]) }];
  });
  const isOwn = ({ vm, name }: (typeof found)[number]): boolean => name === vm.inputs["name"];
  return {
    own: found.filter(isOwn).map(({ vm }) => vm),
    foreign: found.filter((match) => !isOwn(match)),
  };
}

/** Sizes of disks in GiB, by interface. */
const diskSizes = (properties: StateResource["outputs"]): ReadonlyMap<string, number> =>
  new Map(
    ((properties?.["disks"] ?? []) as readonly { interface: string; size?: number }[]).flatMap(
      ({ interface: name, size }) => (size === undefined ? [] : [[name, size] as const]),
    ),
  );

/** Whether a disk still has the size of its image. */
function hasSmallDisk({ inputs, outputs }: StateResource): boolean {
  const read = diskSizes(outputs);
  return [...diskSizes(inputs)].some(([name, size]) => (read.get(name) ?? size) < size);
}

/**
 * URNs of the VMs that a killed run created but did not start. They contain no data. Their disks can still
 * have the size of the image, which a later deployment does not change.
 *
 * @param unfinished URNs of the resources that the killed run was creating; empty in a second recovery
 */
export const incompleteVms = (
  { deployment: { resources } }: ExportedState,
  adopted: readonly Candidate[],
  unfinished: readonly string[],
): readonly string[] =>
  resources
    .filter(
      ({ urn, type }) =>
        type === resourceType.homeVm && adopted.some((candidate) => candidate.urn === urn),
    )
    .filter(({ outputs }) => outputs?.["started"] === false)
    .filter((vm) => unfinished.includes(vm.urn) || hasSmallDisk(vm))
    .map(({ urn }) => urn);
