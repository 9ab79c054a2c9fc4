/** `client` is every authenticated client, `admin` only administrators. */
export type Role = "client" | "admin";

export interface Route {
  /** The complete path, or its first part if `rest` is set. */
  readonly path: string;
  /** Regular expression for the remaining path. */
  readonly rest?: string;
  readonly methods: readonly ("GET" | "HEAD" | "POST" | "DELETE")[];
  readonly role: Role;
  /** The request has no size limit, and the proxy forwards it without buffering. */
  readonly isUpload?: true;
  /** Ollama would cut a prompt that is too long, and answer with 200. */
  readonly cutsPrompts?: true;
}

const post = (path: string): Route => ({ path, methods: ["POST"], role: "client" });
const prompt = (path: string): Route => ({ ...post(path), cutsPrompts: true });
const get = (path: string): Route => ({ path, methods: ["GET", "HEAD"], role: "client" });
const adminPost = (path: string): Route => ({ path, methods: ["POST"], role: "admin" });

/** All paths that the proxy forwards. Only administrators can download, upload and delete models. */
export const routes: readonly Route[] = [
  // OpenAI API.
  prompt("/v1/chat/completions"),
  prompt("/v1/responses"),
  prompt("/v1/completions"),
  prompt("/v1/embeddings"),
  post("/v1/audio/transcriptions"),
  get("/v1/models"),
  { ...get("/v1/models/"), rest: "[A-Za-z0-9][A-Za-z0-9._:/-]*" },
  // Anthropic API.
  prompt("/v1/messages"),
  // Ollama API. The Ollama CLI first sends `HEAD /`.
  get("/"),
  prompt("/api/chat"),
  prompt("/api/generate"),
  prompt("/api/embed"),
  post("/api/embeddings"),
  post("/api/show"),
  get("/api/tags"),
  get("/api/ps"),
  get("/api/version"),
  adminPost("/api/pull"),
  adminPost("/api/push"),
  adminPost("/api/create"),
  adminPost("/api/copy"),
  { path: "/api/delete", methods: ["DELETE"], role: "admin" },
  {
    path: "/api/blobs/",
    rest: "sha256:[0-9a-f]+",
    methods: ["HEAD", "POST"],
    role: "admin",
    isUpload: true,
  },
];

/** Paths without authentication: liveness of the proxy, and readiness of the model server behind it. */
export const healthPaths = { alive: "/healthz", ready: "/readyz" } as const;
