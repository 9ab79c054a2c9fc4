/** The files of `$KUBECONFIG`, or else the one that `hybrid credentials` writes. */
export function kubeconfigFiles(): string {
  const { KUBECONFIG = "" } = process.env;
  return KUBECONFIG === "" ? "kubeconfig" : KUBECONFIG;
}
