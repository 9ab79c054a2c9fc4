export interface Request {
  readonly method: string;
  readonly url: URL;
  /** The header, or an empty text. */
  readonly authorization: string;
  readonly body: string;
}

export interface Reply {
  readonly status: number;
  /** Proxmox VE puts its error message after the status code. */
  readonly phrase?: string;
  /** A text is sent as it is, anything else as JSON. */
  readonly body: unknown;
}
