import { connect } from "node:net";

/* The part of RFC 1035 that `node:dns` hides: the flags of a response, and the records of a referral. */

const types = { A: 1, NS: 2, SOA: 6 } as const;
const headerBytes = 12;
const timeoutMilliseconds = 5_000;

export interface DnsResponse {
  /** Such as `NOERROR`. */
  readonly status: string;
  readonly isAuthoritative: boolean;
  /** Of all sections. Names are in lower case, without a trailing dot. */
  readonly records: readonly DnsRecord[];
}

interface DnsRecord {
  readonly name: string;
  readonly type: "A" | "NS";
  readonly value: string;
}

/** A query without recursion, with the length that precedes it in TCP. */
export function tcpQuery(name: string, type: keyof typeof types): Buffer {
  const header = [0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0];
  const labels = name.split(".").flatMap((label) => [label.length, ...Buffer.from(label)]);
  const message = [...header, ...labels, 0, 0, types[type], 0, 1];
  return Buffer.from([message.length >> 8, message.length & 0xff, ...message]);
}

/** @returns the name, and the offset after it */
function nameAt(message: Buffer, start: number): readonly [string, number] {
  const labels: string[] = [];
  for (let offset = start; ;) {
    const length = message.readUInt8(offset);
    if (length === 0) return [labels.join("."), offset + 1];
    if (length >= 0xc0) {
      const target = message.readUInt16BE(offset) & 0x3f_ff;
      if (target >= start) throw new RangeError("a name refers to itself");
      return [[...labels, nameAt(message, target)[0]].join("."), offset + 2];
    }
    const label = message.toString("latin1", offset + 1, offset + 1 + length);
    labels.push(label.toLowerCase().replaceAll(/[^!-~]/g, "?"));
    offset += 1 + length;
  }
}

/** @param message at least its first four bytes */
export function dnsFlagsOf(message: Buffer): Omit<DnsResponse, "records"> {
  const code = message.readUInt8(3) & 0x0f;
  const statuses = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"];
  return {
    status: statuses[code] ?? `code ${code}`,
    isAuthoritative: (message.readUInt8(2) & 0x04) !== 0,
  };
}

/** @throws RangeError if it is malformed */
export function parseResponse(message: Buffer): DnsResponse {
  const records: DnsRecord[] = [];
  let offset = message.readUInt16BE(4) === 0 ? headerBytes : nameAt(message, headerBytes)[1] + 4;
  while (offset < message.length) {
    const [name, fields] = nameAt(message, offset);
    const [type, data] = [message.readUInt16BE(fields), fields + 10];
    offset = data + message.readUInt16BE(data - 2);
    if (type === types.NS) records.push({ name, type: "NS", value: nameAt(message, data)[0] });
    if (type === types.A)
      records.push({ name, type: "A", value: message.subarray(data, offset).join(".") });
  }
  return { ...dnsFlagsOf(message), records };
}

/** Queries a name server from this machine, by TCP, which truncates no glue. @returns undefined without a valid response */
export async function askServer(host: string, query: Buffer): Promise<DnsResponse | undefined> {
  const socket = connect({ host, port: 53, signal: AbortSignal.timeout(timeoutMilliseconds) });
  socket.write(query);
  let received = Buffer.alloc(0);
  try {
    for await (const chunk of socket) {
      received = Buffer.concat([received, chunk as Buffer]);
      if (received.length > 2 && received.length - 2 >= received.readUInt16BE(0)) break;
    }
    return parseResponse(received.subarray(2));
  } catch {
    return undefined;
  }
}
