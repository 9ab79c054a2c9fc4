import { type Json, textAt } from "../../../config/json";
import { jsonBody, sendRequest } from "../../base/http/request";

export interface HetznerProject {
  readonly endpoint: string;
  readonly token: string;
}

interface Options {
  readonly body?: Json;
  /** Error codes that are no failure. */
  readonly accepted?: readonly string[];
}

/** Sends one request to the API of Hetzner. @returns its response @throws Error with Hetzner's error code */
export async function hetznerRequest(
  { endpoint, token }: HetznerProject,
  method: "GET" | "POST" | "PUT" | "DELETE",
  path: string,
  { body, accepted = [] }: Options = {},
): Promise<Json> {
  const address = `${endpoint}/${path}`;
  const response = await sendRequest(address, {
    method,
    authorization: `Bearer ${token}`,
    ...(body !== undefined && { body: JSON.stringify(body) }),
  });
  const reply = response.status === 204 ? null : (jsonBody(address, response) as Json);
  const code = textAt(reply, "error", "code");
  if (response.status < 400 || accepted.includes(code)) return reply;
  throw new Error(`Hetzner rejects ${method} /${path.split("?")[0]}: ${code || response.status}`);
}
