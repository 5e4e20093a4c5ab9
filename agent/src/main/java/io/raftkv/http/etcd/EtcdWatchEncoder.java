package io.raftkv.http.etcd;

import io.raftkv.http.etcd.proto.Etcd;
import io.raftkv.node.watch.KeyChangeEvent;
import io.raftkv.node.watch.WatchEncoder;
import io.raftkv.node.watch.WatchResponse;

/** Encodes only the events of a watch response, so that watchers with different IDs can share the bytes. */
record EtcdWatchEncoder(boolean puts, boolean deletes, boolean needsReplacedValues) implements WatchEncoder {
    static EtcdWatchEncoder of(Etcd.WatchCreateRequest request) {
        return new EtcdWatchEncoder(
                !request.getFiltersList().contains(Etcd.WatchCreateRequest.Filter.NOPUT),
                !request.getFiltersList().contains(Etcd.WatchCreateRequest.Filter.NODELETE),
                request.getPrevKv());
    }

    @Override
    public byte[] encode(WatchResponse response, boolean values) {
        Etcd.WatchResponse.Builder events = Etcd.WatchResponse.newBuilder();
        for (KeyChangeEvent change : response.changes()) {
            if (change.kind().isPut() ? puts : deletes) {
                events.addEvents(event(change));
            }
        }
        return events.build().toByteArray();
    }

    private static Etcd.Event.Builder event(KeyChangeEvent change) {
        Etcd.Event.Builder event = Etcd.Event.newBuilder();
        if (change.replaced() != null) {
            event.setPrevKv(EtcdResponses.keyValue(change.replaced().toEntry(change.key())));
        }
        if (change.stored() != null) {
            return event.setKv(EtcdResponses.keyValue(change.stored().toEntry(change.key())));
        }
        return event.setType(Etcd.Event.Type.DELETE)
                .setKv(Etcd.KeyValue.newBuilder()
                        .setKey(EtcdResponses.bytes(change.key()))
                        .setModRevision(change.revision()));
    }

    @Override
    public boolean isSplittable() {
        return false;
    }

    @Override
    public boolean needsStoredValues() {
        return true;
    }
}
