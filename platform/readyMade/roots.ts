/* How a ready-made application finds the roots of a private authority. */

export const rootsDirectory = "/hybrid-roots";

export const rootFiles = {
  private: `${rootsDirectory}/private.pem`,
  /** The private and the public roots. */
  all: `${rootsDirectory}/all.pem`,
} as const;

export const rootVariables = {
  // OpenSSL, Go, .NET, rustls, curl and Python's httpx.
  SSL_CERT_FILE: rootFiles.all,
  REQUESTS_CA_BUNDLE: rootFiles.all,
  GIT_SSL_CAINFO: rootFiles.all,
  NODE_EXTRA_CA_CERTS: rootFiles.private,
} as const;
