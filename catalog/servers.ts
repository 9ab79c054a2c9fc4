import type { Placement } from "./chart";

/** A server of a chart of the catalogue. The policy pack knows it by its image, also outside of that chart. */
interface Server {
  readonly name: string;
  /** The last parts of its image's repository. A mirror may add others before them. */
  readonly image: RegExp;
  /** Matches the container's `command` and `args`, joined by spaces. Default: the image has no other program. */
  readonly command?: RegExp;
  readonly placement: Placement;
}

const image = (repositories: string): RegExp => RegExp(`(^|/)(${repositories})$`);

/** The default of the image, or this program with nothing but options. */
const plainly = (program: string): RegExp => RegExp(`^((\\S*/)?(${program})( |$))?($|-)`);

const operator = (name: string, repositories: string, program = name): Server => ({
  name,
  image: image(repositories),
  command: plainly(program),
  placement: "vps",
});

export const servers: readonly Server[] = [
  {
    name: "authentik",
    image: image("goauthentik/server|authentik/server"),
    command: /(^|\s)(server|worker)(\s|$)/,
    placement: "vps",
  },
  operator(
    "cert-manager",
    "cert-manager-(controller|webhook|cainjector|webhook-pdns)",
    "controller|webhook|cainjector",
  ),
  operator("external-dns", "external-dns/external-dns"),
  operator("powerdns-operator", "powerdns-operator/powerdns-operator", "manager"),
  {
    name: "external-secrets",
    image: image("external-secrets/external-secrets"),
    placement: "vps",
  },
  { name: "mariadb-operator", image: image("mariadb-operator/mariadb-operator"), placement: "vps" },
  operator("flux-operator", "controlplaneio-fluxcd/flux-operator"),
  {
    name: "vault-agent-injector",
    image: image("hashicorp/vault-k8s|openbao/openbao-k8s"),
    placement: "vps",
  },
  {
    name: "vault",
    image: image("hashicorp/vault(-enterprise)?|openbao/openbao(-ubi)?"),
    command: /(^|\s)server(?!.*\s-dev\b)(\s|$)/s,
    placement: "members",
  },
  {
    name: "gitea",
    image: image("gitea"),
    command: /^$|(^|\s)web(\s|$)|s6-svscan/,
    placement: "home",
  },
  {
    name: "loki",
    image: image("grafana/loki"),
    command: /^$|^(?!.*-(verify-config|version)\b).*-config\.file\b/s,
    placement: "home",
  },
  {
    name: "grafana",
    image: image("grafana/grafana(-oss|-enterprise)?"),
    command: /^$|run\.sh|grafana[ -]server|^-/,
    placement: "home",
  },
  {
    name: "harbor",
    image: image(
      "goharbor/(harbor-(core|portal|jobservice|db|exporter)|(nginx|registry|redis|valkey|trivy-adapter)-photon)",
    ),
    placement: "home",
  },
];
