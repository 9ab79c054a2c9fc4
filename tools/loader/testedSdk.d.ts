export function isTestedSdk(): boolean;
