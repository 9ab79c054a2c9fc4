import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { Server, ServerCredentials, type ServiceError, credentials } from "@grpc/grpc-js";
import { EngineService } from "@pulumi/pulumi/proto/engine_grpc_pb";
import { ResourceProviderClient } from "@pulumi/pulumi/proto/provider_grpc_pb";
import * as rpc from "@pulumi/pulumi/proto/provider_pb";
import { Status } from "@pulumi/pulumi/proto/status_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import type { Properties } from "../../../simulation/plugins/values";
import { fromStruct, toStruct, unary } from "../../../simulation/plugins/wire";

/** Schemas exceed the default of 4 MiB. */
const maxMessageBytes = 400 * 1024 * 1024;

export interface StoredResource {
  readonly inputs: Properties;
  readonly outputs: Properties;
}

type Callback<Response> = (error: ServiceError | null, response: Response) => void;

const called = <Response>(send: (callback: Callback<Response>) => unknown): Promise<Response> =>
  new Promise((resolve, reject) => {
    send((error, response) => {
      if (error === null) resolve(response);
      else reject(new Error(error.details, { cause: error }));
    });
  });

const urnOf = (type: string): string => `urn:pulumi:test::hybrid::${type}::res`;

/** A provider plugin, called as the engine calls it. */
export class PluginProcess {
  private constructor(
    private readonly child: ChildProcess,
    private readonly engine: Server,
    private readonly client: ResourceProviderClient,
  ) {}

  /** @throws Error if the plugin exits before it prints its port */
  public static async start(file: string, ...args: readonly string[]): Promise<PluginProcess> {
    // Plugins send their log to the engine.
    const engine = new Server();
    engine.addService(EngineService, { log: unary(() => new Empty()) });
    const enginePort = await called<number>((callback) => {
      engine.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, port) => {
        callback(error as ServiceError | null, port);
      });
    });
    const child = spawn(file, [...args, `127.0.0.1:${enginePort}`], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    const exited = once(child, "exit")
      .catch(() => undefined)
      .then(() => undefined);
    const line = await Promise.race([once(createInterface(child.stdout), "line"), exited]);
    if (line === undefined) {
      engine.forceShutdown();
      throw new Error(`${file} exited with code ${child.exitCode ?? "unknown"}`);
    }
    const client = new ResourceProviderClient(
      `127.0.0.1:${String(line[0])}`,
      credentials.createInsecure(),
      {
        "grpc.max_receive_message_length": maxMessageBytes,
        "grpc.max_send_message_length": maxMessageBytes,
      },
    );
    return new PluginProcess(child, engine, client);
  }

  public stop(): void {
    this.client.close();
    this.child.kill("SIGKILL");
    this.engine.forceShutdown();
  }

  public async schema(): Promise<unknown> {
    const answer = await called<rpc.GetSchemaResponse>((callback) =>
      this.client.getSchema(new rpc.GetSchemaRequest(), callback),
    );
    return JSON.parse(answer.getSchema());
  }

  public async configure(config: Properties): Promise<void> {
    const check = new rpc.CheckRequest()
      .setUrn(urnOf("pulumi:providers:any"))
      .setNews(toStruct(config));
    const checked = await called<rpc.CheckResponse>((callback) =>
      this.client.checkConfig(check, callback),
    );
    const request = new rpc.ConfigureRequest().setArgs(checked.getInputs()).setAcceptsecrets(true);
    await called<rpc.ConfigureResponse>((callback) => this.client.configure(request, callback));
  }

  /** The inputs with the defaults of the plugin. */
  public async check(type: string, news: Properties, olds?: Properties): Promise<Properties> {
    const request = new rpc.CheckRequest()
      .setUrn(urnOf(type))
      .setType(type)
      .setName("res")
      .setOlds(olds && toStruct(olds))
      .setNews(toStruct(news))
      .setRandomseed(Buffer.alloc(32, 7));
    const answer = await called<rpc.CheckResponse>((callback) =>
      this.client.check(request, callback),
    );
    return fromStruct(answer.getInputs());
  }

  public diff(
    type: string,
    { inputs, outputs }: StoredResource,
    news: Properties,
  ): Promise<rpc.DiffResponse> {
    const request = new rpc.DiffRequest()
      .setUrn(urnOf(type))
      .setType(type)
      .setName("res")
      .setId("1")
      .setOldInputs(toStruct(inputs))
      .setOlds(toStruct(outputs))
      .setNews(toStruct(news));
    return called((callback) => this.client.diff(request, callback));
  }

  /** What an import returns. */
  public async import(type: string, id: string): Promise<StoredResource> {
    const request = new rpc.ReadRequest()
      .setUrn(urnOf(type))
      .setType(type)
      .setName("res")
      .setId(id);
    const answer = await called<rpc.ReadResponse>((callback) =>
      this.client.read(request, callback),
    );
    return { inputs: fromStruct(answer.getInputs()), outputs: fromStruct(answer.getProperties()) };
  }

  /** What the state gets from a creation that fails halfway. @throws Error for each other result */
  public async failedCreation(
    type: string,
    inputs: Properties,
  ): Promise<{
    readonly id: string;
    readonly outputs: Properties;
    readonly initErrors: readonly string[];
  }> {
    const request = new rpc.CreateRequest()
      .setUrn(urnOf(type))
      .setType(type)
      .setName("res")
      .setProperties(toStruct(inputs));
    try {
      await called<rpc.CreateResponse>((callback) => this.client.create(request, callback));
    } catch (error) {
      const [status] = ((error as Error).cause as ServiceError).metadata.get(
        "grpc-status-details-bin",
      );
      const details = Buffer.isBuffer(status)
        ? Status.deserializeBinary(new Uint8Array(status)).getDetailsList()
        : [];
      const detail = details.find(
        (one) => one.getTypeName() === "pulumirpc.ErrorResourceInitFailed",
      );
      if (detail === undefined) throw error;
      const failed = rpc.ErrorResourceInitFailed.deserializeBinary(detail.getValue_asU8());
      return {
        id: failed.getId(),
        outputs: fromStruct(failed.getProperties()),
        initErrors: failed.getReasonsList(),
      };
    }
    throw new Error("a creation that succeeds");
  }

  /** The outputs of a new resource in a preview. The plugin does not call the vendor. */
  public async previewCreation(type: string, inputs: Properties): Promise<Properties> {
    const request = new rpc.CreateRequest()
      .setUrn(urnOf(type))
      .setType(type)
      .setName("res")
      .setProperties(toStruct(inputs))
      .setPreview(true);
    const answer = await called<rpc.CreateResponse>((callback) =>
      this.client.create(request, callback),
    );
    return fromStruct(answer.getProperties());
  }
}
