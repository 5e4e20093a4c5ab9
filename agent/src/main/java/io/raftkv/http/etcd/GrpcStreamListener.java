package io.raftkv.http.etcd;

/** Implements a streaming RPC. No method may block. */
interface GrpcStreamListener {
    /** @throws io.raftkv.api.ApiException to end the RPC with that error */
    void onMessage(byte[] frame);

    /** Called when the client has sent its last message. */
    void onInputEnded();

    /** Called once, after the RPC has ended for any reason. */
    void onClosed();
}
