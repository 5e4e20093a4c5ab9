package io.raftkv.it.consul;

/** The fast contracts that hold for both RaftKV and Consul. */
interface RoutesContract
        extends ProtocolContract,
                KeyContract,
                BlockingQueryContract,
                SessionContract,
                TransactionContract,
                AccessContract {}
