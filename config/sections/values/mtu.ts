/** The MTU of Ethernet, and of an uplink whose site states none. */
export const standardMtuBytes = 1_500;
