package billing;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** Prints a property at startup and after every refresh. */
@SpringBootApplication(proxyBeanMethods = false)
public class Billing {
    private final Environment environment;

    Billing(Environment environment) {
        this.environment = environment;
    }

    @EventListener({ApplicationReadyEvent.class, RefreshScopeRefreshedEvent.class})
    void printCurrency() {
        System.out.println("currency=" + environment.getProperty("invoice.currency"));
    }

    public static void main(String[] arguments) throws InterruptedException {
        SpringApplication.run(Billing.class, arguments);
        Thread.currentThread().join();
    }
}
