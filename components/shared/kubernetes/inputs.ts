import * as pulumi from "@pulumi/pulumi";

/**
 * Applies a function to an input, at once if it is a plain value. `pulumi.output` would make a whole object
 * unknown or secret if one of its values is.
 */
export function mapInput<T, U>(
  input: pulumi.Input<T>,
  map: (value: T) => pulumi.Input<U>,
): pulumi.Input<U> {
  if (pulumi.Output.isInstance<T>(input)) return input.apply(map) as pulumi.Output<U>;
  return (input instanceof Promise ? input.then(map) : map(input as T)) as pulumi.Input<U>;
}
