export {
  ApiError,
  type Call,
  Connection,
  isNotFound,
  UnreachableError,
} from "../../../components/kubernetes/connection";
