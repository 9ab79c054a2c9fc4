/**
 * The limit of a program or a wait that must end. No busy machine reaches it. It is below `testTimeout`, which
 * neither kills a program nor interrupts a synchronous call.
 */
export const hangSeconds: number = 50 * 60;
