import { ApiError, Connection } from "../../../../components/shared/kubernetes/connection";
import { objectsAt, textAt } from "../../../../base/json";
import { startAlone } from "../../grounds/controlPlane/alone";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import { type ApiObject, described, referenceTo } from "../../../../lab/kubernetes/apiObject";

export const groupOf = ({ apiVersion }: ApiObject): string => apiVersion.replace(/\/?[^/]*$/, "");

export const defines = (definition: ApiObject, object: ApiObject): boolean =>
  textAt(definition, "spec", "group") === groupOf(object) &&
  textAt(definition, "spec", "names", "kind") === object.kind &&
  objectsAt(definition, "spec", "versions").some(
    (version) =>
      version["served"] === true && object.apiVersion.endsWith(`/${textAt(version, "name")}`),
  );

/** Validates custom resources as the API server does: schema, unknown fields and CEL rules. */
export class Validator extends ApiClient {
  readonly #installed = new Set<ApiObject>();

  /** Runs `work` with a control plane of its own. */
  public static async with(
    directory: string,
    work: (validator: Validator) => Promise<void>,
  ): Promise<void> {
    const controlPlane = await startAlone(directory);
    const validator = new Validator(Connection.fromKubeconfig(controlPlane.kubeconfig));
    try {
      await work(validator);
    } finally {
      validator.close();
      await controlPlane.stop();
    }
  }

  /** Why the API server rejects an object or its definition; undefined if it accepts both. */
  public async rejection(object: ApiObject, definition: ApiObject): Promise<string | undefined> {
    const { apiVersion, kind } = object;
    const reference = referenceTo(object);
    const { namespace = "default" } = reference;
    const options = { manager: "conformance", takesOver: true };
    try {
      if (!this.#installed.has(definition)) await this.apply(definition, options);
      this.#installed.add(definition);
      await this.awaitKind(apiVersion, kind);
      await this.apply(
        { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
        options,
      );
      const path = await this.pathOf(apiVersion, kind, namespace);
      const query = { dryRun: "All", fieldValidation: "Strict" };
      await this.connection.ask({ method: "POST", path, query, body: object });
      return undefined;
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      return `${described(reference)}: ${error.message}`;
    }
  }
}
