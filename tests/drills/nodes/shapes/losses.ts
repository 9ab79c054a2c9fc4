import type { Machine } from "../../../../simulation/machine";
import type { Outage } from "../../../../simulation/outages";

/** Something that the lab takes away. */
export interface Loss {
  readonly title: string;
  /** The line of the stack output `survival` that describes it. */
  readonly line: string;
  readonly outages: readonly Outage[];
}

const powerOff = ({ id }: Machine): Outage => ({ kind: "machineDown", machine: id });

/** The loss of each machine, Proxmox host and site, and of the link between the sites. */
export function lossesOf(machines: readonly Machine[]): readonly Loss[] {
  const sites = new Map(
    machines.map(({ site }) => [site, machines.filter((one) => one.site === site)] as const),
  );
  const atHome = sites.get("home") ?? [];
  const hosts = [...new Set(atHome.map(({ location }) => location).filter(Boolean))];
  const isOnOneHost = atHome.every(({ location }) => location === hosts[0]);
  const homeLine = atHome.length > 1 ? "home" : (atHome[0]?.name ?? "");
  const link = "the link between the sites";
  return [
    ...machines.map((one) => ({ title: one.name, line: one.name, outages: [powerOff(one)] })),
    ...hosts.map((host): Loss => ({
      title: `the Proxmox host ${host}`,
      line: isOnOneHost ? homeLine : `host ${host}`,
      outages: [{ kind: "hostDown", host }],
    })),
    // A site with one machine is lost with that machine.
    ...[...sites]
      .filter(([, own]) => own.length > 1)
      .map(([site, own]) => ({
        title: `the site ${site}`,
        line: site === "vps" ? "every VPS" : site,
        outages: own.map(powerOff),
      })),
    ...(sites.size > 1
      ? [{ title: link, line: link, outages: [{ kind: "linkDown" as const }] }]
      : []),
  ];
}
