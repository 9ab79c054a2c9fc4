import { mkdirSync, symlinkSync } from "node:fs";
import path from "node:path";
import { root } from "../../base/root";

/** Lets a program outside the clone import Pulumi's packages. The loader of `start.js` resolves `hybrid`. */
export function linkPackages(directory: string): void {
  mkdirSync(path.join(directory, "node_modules"));
  symlinkSync(
    path.join(root, "node_modules", "@pulumi"),
    path.join(directory, "node_modules", "@pulumi"),
  );
}
