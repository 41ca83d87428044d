package io.grape.transport.driver;

import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/**
 * Controls how the driver's name resolver thread idles.
 *
 * <p>The resolver rarely has work, but by default it polls 1,000 times per second because the driver never wakes it.
 * This class lets it park for longer and, in invoker mode, wakes it after each client command.
 *
 * <p>Called on the thread that runs the driver. The strategy returned by {@link #idle} is used by the resolver
 * thread.
 */
final class ResolverIdleController {
    private static final long POLLING_PARK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Also the maximum delay in re-resolving an unresponsive peer, which happens without a client command. */
    private static final long DEEP_IDLE_PARK_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final WakeableIdleStrategy idle =
            new WakeableIdleStrategy(IdleMode.BACKOFF, WakeableIdleStrategy.SIGNALLED_PARK_NS);
    private long commandsPosition;

    /** @param driver idle strategy of the thread that consumes resolution results */
    ResolverIdleController(DriverThreadingMode threadingMode, WakeableIdleStrategy driver) {
        idle.enableDeepIdle(threadingMode == DriverThreadingMode.POLLER ? DEEP_IDLE_PARK_NS : POLLING_PARK_NS);
        idle.addWakeTarget(driver);
    }

    IdleStrategy idle() {
        return idle;
    }

    /** Wakes the resolver if the driver has consumed client commands since the last call. */
    @HotPath
    void onCommandsRead(long position) {
        if (position != commandsPosition) {
            commandsPosition = position;
            idle.wake();
        }
    }

    /** Returns a driver invoker that also wakes the resolver, for use while the client awaits a command response. */
    AgentInvoker wrapInvoker(AgentInvoker driver, ErrorHandler errorHandler) {
        AgentInvoker invoker = new AgentInvoker(errorHandler, null, new Agent() {
            @Override
            public int doWork() {
                int workCount = driver.invoke();
                if (workCount > 0) {
                    idle.wake();
                }
                return workCount;
            }

            @Override
            public String roleName() {
                return driver.agent().roleName();
            }
        });
        invoker.start();
        return invoker;
    }

    /** Stops long parks. Call before closing the driver, which waits for the resolver thread to exit. */
    void disableDeepIdle() {
        idle.disableDeepIdle();
    }
}
