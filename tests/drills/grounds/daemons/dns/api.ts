/** All records of one name and type, as the PowerDNS API reads and writes them. */
export interface RecordSet {
  /** With a trailing dot. */
  readonly name: string;
  readonly type: string;
  readonly ttl: number;
  /** An empty list deletes the record set. */
  readonly records: readonly string[];
}

interface ApiZone {
  readonly rrsets: readonly {
    readonly name: string;
    readonly type: string;
    readonly ttl: number;
    readonly records: readonly { readonly content: string }[];
  }[];
}

const requestTimeoutMilliseconds = 120_000;

/** The PowerDNS API, called as powerdns-operator, ExternalDNS and the DNS-01 webhook call it. */
export class PowerDnsApi {
  public constructor(
    private readonly url: string,
    public readonly key: string,
  ) {}

  public zoneUrl(zone: string): string {
    return `${this.url}/api/v1/servers/localhost/zones/${zone}`;
  }

  public async createZone(
    name: string,
    nameservers: readonly string[],
    kind: "Native" | "Master" = "Native",
  ): Promise<void> {
    await this.call("POST", this.zoneUrl(""), { name, kind, nameservers, soa_edit_api: "DEFAULT" });
  }

  public async recordSets(zone: string): Promise<readonly RecordSet[]> {
    const { rrsets } = (await (await this.call("GET", this.zoneUrl(zone))).json()) as ApiZone;
    return rrsets.map(({ name, type, ttl, records }) => ({
      name,
      type,
      ttl,
      records: records.map(({ content }) => content),
    }));
  }

  /** Replaces record sets in one transaction. @throws Error when the API rejects the request */
  public async patch(zone: string, recordSets: readonly RecordSet[]): Promise<void> {
    const rrsets = recordSets.map(({ records, ...recordSet }) => ({
      ...recordSet,
      changetype: records.length === 0 ? "DELETE" : "REPLACE",
      records: records.map((content) => ({ content, disabled: false })),
    }));
    await this.call("PATCH", this.zoneUrl(zone), { rrsets });
  }

  private async call(method: string, url: string, body?: object): Promise<Response> {
    const response = await fetch(url.replace(/\/$/, ""), {
      method,
      headers: { "X-API-Key": this.key, "Content-Type": "application/json" },
      signal: AbortSignal.timeout(requestTimeoutMilliseconds),
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    if (!response.ok) throw new Error(`${method} ${url}: ${await response.text()}`);
    return response;
  }
}
