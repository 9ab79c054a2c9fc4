import { connect } from "node:net";
import { decode, type DecodedPacket, streamEncode } from "dns-packet";

/* `node:dns` hides the flags of a response, and the records of a referral. */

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
export const tcpQuery = (name: string, type: "NS" | "SOA"): Buffer =>
  streamEncode({ id: 1, type: "query", questions: [{ name, type }] });

const printableName = (name: string): string => name.toLowerCase().replaceAll(/[^!-~]/g, "?");

/** @throws Error if it is malformed */
export function parseResponse(message: Buffer): DnsResponse {
  // The declarations of the library lack `rcode`.
  const packet = decode(message) as DecodedPacket & { readonly rcode: string };
  const { answers = [], authorities = [], additionals = [] } = packet;
  const records = [...answers, ...authorities, ...additionals].flatMap((record) =>
    record.type === "A" || record.type === "NS"
      ? { name: printableName(record.name), type: record.type, value: printableName(record.data) }
      : [],
  );
  return { status: packet.rcode, isAuthoritative: packet.flag_aa, records };
}

/** @param start the first four bytes of a response: its id and its flags */
export const dnsFlagsOf = (start: Buffer): Omit<DnsResponse, "records"> =>
  parseResponse(Buffer.concat([start.subarray(0, 4)], headerBytes));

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
