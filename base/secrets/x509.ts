// @peculiar/x509 needs it at import time.
import "reflect-metadata";

export * from "@peculiar/x509";
