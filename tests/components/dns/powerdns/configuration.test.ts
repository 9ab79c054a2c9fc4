import {
  powerDnsConfiguration,
  type PowerDnsSettings,
  secretConfiguration,
} from "../../../../components/galeraDns/powerdns/configuration";

const settings: PowerDnsSettings = {
  role: "server",
  version: "5.0.7",
  databaseHost: "10.96.0.53",
  listenAddress: "0.0.0.0",
  listenPort: 5353,
  dnssec: true,
  webserverAddress: "0.0.0.0",
  webserverPort: 8081,
  webserverAllowFrom: ["127.0.0.0/8", "10.244.0.0/16"],
  secretDirectory: "/etc/pdns-secret",
  socketDirectory: "/run/pdns",
  defaultSoa: { nameServer: "ns1.example.org.", hostmaster: "hostmaster.@" },
};

const optionsOf = (changes: Partial<PowerDnsSettings> = {}): Readonly<Record<string, string>> =>
  Object.fromEntries(
    powerDnsConfiguration({ ...settings, ...changes })
      .trimEnd()
      .split("\n")
      .map((line) => [line.slice(0, line.indexOf("=")), line.slice(line.indexOf("=") + 1)]),
  );

describe.each(["api", "server"] as const)("PowerDNS configuration of the role %s", (role) => {
  it("disables zone transfers, notifications and dynamic updates", () => {
    expect(optionsOf({ role })).toMatchObject({
      "disable-axfr": "yes",
      "allow-axfr-ips": "",
      "allow-notify-from": "",
      dnsupdate: "no",
    });
  });

  it("hides version and server name", () => {
    expect(optionsOf({ role })).toMatchObject({
      "version-string": "anonymous",
      "server-id": "disabled",
      "security-poll-suffix": "",
    });
  });

  it("contains no secret and includes the files of the mounted Secret", () => {
    const options = optionsOf({ role });
    expect(Object.keys(options).filter((name) => /password|key$/.test(name))).toEqual([]);
    expect(options["include-dir"]).toBe("/etc/pdns-secret");
  });

  it.each([
    ["4.7.3", undefined],
    ["5.0.7", "yes"],
  ])("sets dnsupdate-require-tsig for PowerDNS %s to %s", (version, expected) => {
    expect(optionsOf({ role, version })["dnsupdate-require-tsig"]).toBe(expected);
  });

  it("sets each option once", () => {
    const names = powerDnsConfiguration({ ...settings, role })
      .trimEnd()
      .split("\n")
      .map((line) => line.split("=")[0]);
    expect(new Set(names).size).toBe(names.length);
  });
});

describe("PowerDNS API server", () => {
  const options = optionsOf({ role: "api" });

  it("enables the API and uses the account with write access", () => {
    expect(options).toMatchObject({ api: "yes", "gmysql-user": "pdns-writer" });
  });

  it("disables all caches", () => {
    expect(options).toMatchObject({
      "cache-ttl": "0",
      "query-cache-ttl": "0",
      "negquery-cache-ttl": "0",
      "zone-cache-refresh-interval": "0",
    });
  });

  it("sets the SOA record of new zones", () => {
    expect(options["default-soa-content"]).toBe(
      "ns1.example.org. hostmaster.@ 0 10800 3600 604800 300",
    );
  });
});

describe("PowerDNS name server", () => {
  const options = optionsOf();

  it("disables the API and uses the read-only account", () => {
    expect(options).toMatchObject({ api: "no", "gmysql-user": "pdns-reader" });
  });

  it("serves a new DNS-01 challenge after at most ten seconds", () => {
    expect(Number(options["negquery-cache-ttl"])).toBeLessThanOrEqual(5);
    expect(Number(options["cache-ttl"])).toBeLessThanOrEqual(10);
    expect(Number(options["query-cache-ttl"])).toBeLessThanOrEqual(10);
  });

  it("caches the list of zones", () => {
    expect(Number(options["zone-cache-refresh-interval"])).toBeGreaterThan(0);
  });

  it("answers from the cache before the queue length at which PowerDNS exits", () => {
    const [overload, maximum] = ["overload-queue-length", "max-queue-length"].map((name) =>
      Number(options[name]),
    );
    expect(overload).toBeGreaterThan(0);
    expect(overload).toBeLessThan(maximum ?? 0);
  });
});

test("secretConfiguration contains an API key only if one is given", () => {
  expect(secretConfiguration("word", "key")).toBe("gmysql-password=word\napi-key=key\n");
  expect(secretConfiguration("word")).toBe("gmysql-password=word\n");
});
