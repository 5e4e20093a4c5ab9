package io.raftkv.it.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Session expiry, which takes seconds. */
interface ExpiryContract extends ConsulFixture {

    @Test
    default void shouldKeepSessionForTwiceItsTtlAndThenFreeItsLock() {
        String key = newKey();
        String next = client().createSession("{'TTL':'0s'}");
        long earliestEndNanos = System.nanoTime() + Duration.ofSeconds(3).toNanos();
        String id = client().createSession("{'TTL':'1.5s','Behavior':'delete','LockDelay':'100ms'}");
        client().put(key + "?acquire=" + id, "v");

        assertThat(client().nextChange(key).join().status()).isEqualTo(404);
        // This is only a lower bound, so a slow machine cannot fail it.
        assertThat(System.nanoTime() - earliestEndNanos).isPositive();
        client().expect(404, "PUT /v1/session/renew/" + id);
        Await.that("the lock delay is over", Duration.ofSeconds(30), () -> client().put(key + "?acquire=" + next, ""));
    }
}
