import type { ServiceError, ServerUnaryCall, sendUnaryData } from "@grpc/grpc-js";
import { Metadata, status } from "@grpc/grpc-js";
import { Any } from "google-protobuf/google/protobuf/any_pb";
import { Struct } from "google-protobuf/google/protobuf/struct_pb";
import { ErrorResourceInitFailed } from "@pulumi/pulumi/proto/provider_pb";
import { Status } from "@pulumi/pulumi/proto/status_pb";
import { messageOf } from "../../base/messageOf";
import { IncompleteError } from "./lifecycle";
import type { Properties } from "./values";

export const fromStruct = (struct: Struct | undefined): Properties => struct?.toJavaScript() ?? {};

export const toStruct = (properties: Properties): Struct => Struct.fromJavaScript(properties);

/** An error whose message the engine prints. */
const serviceError = (code: status, message: string): ServiceError =>
  Object.assign(new Error(message), { code, details: message, metadata: new Metadata() });

/** Reports an object that exists but did not become ready. The engine stores it in the state. */
function initFailed({ message, item }: IncompleteError): ServiceError {
  const detail = new ErrorResourceInitFailed()
    .setId(item.id)
    .setInputs(toStruct(item.inputs))
    .setProperties(toStruct(item.outputs))
    .setReasonsList([message]);
  const packed = new Any();
  packed.pack(detail.serializeBinary(), "pulumirpc.ErrorResourceInitFailed");
  const details = new Status().setCode(status.UNKNOWN).setMessage(message);
  details.addDetails(packed);
  const metadata = new Metadata();
  metadata.add("grpc-status-details-bin", Buffer.from(details.serializeBinary()));
  return Object.assign(serviceError(status.UNKNOWN, message), { metadata });
}

/** Responds with the result or the error of a function. */
export const unary =
  <Request, Response>(handler: (request: Request) => Promise<Response> | Response) =>
  (call: ServerUnaryCall<Request, Response>, callback: sendUnaryData<Response>): void => {
    Promise.resolve(call.request)
      .then(handler)
      .then(
        (response) => {
          callback(null, response);
        },
        (error: unknown) => {
          if (error instanceof IncompleteError) {
            callback(initFailed(error));
            return;
          }
          const message = messageOf(error);
          callback(serviceError(status.UNKNOWN, message));
        },
      );
  };

export const notSimulated = unary((): never => {
  throw new Error("not simulated");
});
