package io.grape.transport;

import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.grape.platform.HotPath;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Polls a subscription, reassembles fragments and delivers complete messages to a {@link MessageHandler}.
 *
 * <p>Unfragmented messages are delivered without copying. Fragmented messages are assembled in a per-session buffer,
 * which is released when the image becomes unavailable. Messages above the maximum length are counted and dropped,
 * which bounds the memory used per sender. A message that the handler does not consume is redelivered on the next
 * poll.
 *
 * <p>Not thread-safe, except where noted.
 */
public final class MessageAdapter implements AutoCloseable {
    private static final int INITIAL_ASSEMBLY_LENGTH = 4096;

    private final Subscription subscription;
    private final int maxMessageLength;
    private final Int2ObjectHashMap<Assembly> assemblies = new Int2ObjectHashMap<>();
    private final IntHashSet sessionIds = new IntHashSet();
    private final IntHashSet closedSessionIds = new IntHashSet();
    private final ControlledFragmentHandler fragmentHandler = this::onFragment;
    private final Consumer<Image> newImageCheck = this::checkForNewImage;
    private long reservedValue;
    private int imageCount;
    private boolean hasNewImage;
    private volatile long oversizedMessages;
    private @Nullable MessageHandler handler;
    private @Nullable IntConsumer unavailableImageListener;
    private Consumer<Image> availableImageListener = image -> {};

    /** Reassembly state for one session. */
    private static final class Assembly {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(INITIAL_ASSEMBLY_LENGTH);
        int length;
        int nextTermOffset;
        boolean inProgress;
        boolean isOversized;
    }

    /**
     * @param subscription subscription to poll; this adapter takes ownership of it
     * @param maxMessageLength maximum length of a delivered message, in bytes
     */
    public MessageAdapter(Subscription subscription, int maxMessageLength) {
        this.subscription = subscription;
        this.maxMessageLength = maxMessageLength;
    }

    /**
     * Sets the listener invoked on the polling thread when an image becomes unavailable.
     *
     * @param listener receives the image's Aeron session id
     */
    public void onUnavailableImage(IntConsumer listener) {
        unavailableImageListener = listener;
    }

    /** Sets the listener invoked on the polling thread when an image becomes available. */
    void onAvailableImage(Consumer<Image> listener) {
        availableImageListener = listener;
    }

    /**
     * Polls the subscription for messages.
     *
     * @param messageHandler receives reassembled messages
     * @param fragmentLimit maximum number of fragments to read
     * @return the number of fragments read
     */
    @HotPath
    public int poll(MessageHandler messageHandler, int fragmentLimit) {
        handler = messageHandler;
        hasNewImage = false;
        subscription.forEachImage(newImageCheck);
        if (subscription.imageCount() != imageCount || hasNewImage) {
            onImagesChanged();
        }
        return subscription.controlledPoll(fragmentHandler, fragmentLimit);
    }

    /** Comparing image counts is not enough, because one image may replace another between polls. */
    @HotPath
    private void checkForNewImage(Image image) {
        hasNewImage |= !sessionIds.contains(image.sessionId());
    }

    private void onImagesChanged() {
        closedSessionIds.clear();
        closedSessionIds.addAll(sessionIds);
        sessionIds.clear();
        // Another thread adds and removes images, so the count must come from the same pass as the ids.
        imageCount = 0;
        subscription.forEachImage(image -> {
            imageCount++;
            if (sessionIds.add(image.sessionId()) && !closedSessionIds.contains(image.sessionId())) {
                availableImageListener.accept(image);
            }
        });
        closedSessionIds.removeAll(sessionIds);
        IntHashSet.IntIterator iterator = closedSessionIds.iterator();
        while (iterator.hasNext()) {
            int sessionId = iterator.nextValue();
            assemblies.remove(sessionId);
            if (unavailableImageListener != null) {
                unavailableImageListener.accept(sessionId);
            }
        }
    }

    @HotPath
    private ControlledFragmentHandler.Action onFragment(DirectBuffer buffer, int offset, int length, Header header) {
        reservedValue = header.reservedValue();
        int flags = header.flags() & FrameDescriptor.UNFRAGMENTED & 0xFF;
        if (flags == (FrameDescriptor.UNFRAGMENTED & 0xFF)) {
            if (length > maxMessageLength) {
                countOversized();
                return ControlledFragmentHandler.Action.CONTINUE;
            }
            return deliver(buffer, offset, length, header.sessionId());
        }
        if ((flags & FrameDescriptor.BEGIN_FRAG_FLAG) != 0) {
            startAssembly(buffer, offset, length, header);
            return ControlledFragmentHandler.Action.CONTINUE;
        }
        Assembly assembly = assemblies.get(header.sessionId());
        if (assembly == null || !assembly.inProgress) {
            return ControlledFragmentHandler.Action.CONTINUE;
        }
        return append(assembly, buffer, offset, length, header);
    }

    private void startAssembly(DirectBuffer buffer, int offset, int length, Header header) {
        Assembly assembly = assemblies.get(header.sessionId());
        if (assembly == null) {
            assembly = new Assembly();
            assemblies.put(header.sessionId(), assembly);
        }
        assembly.inProgress = true;
        assembly.isOversized = length > maxMessageLength;
        assembly.length = 0;
        if (!assembly.isOversized) {
            assembly.buffer.putBytes(0, buffer, offset, length);
            assembly.length = length;
        }
        assembly.nextTermOffset = header.nextTermOffset();
    }

    private ControlledFragmentHandler.Action append(
            Assembly assembly, DirectBuffer buffer, int offset, int length, Header header) {
        if (header.termOffset() != assembly.nextTermOffset) {
            assembly.inProgress = false;
            return ControlledFragmentHandler.Action.CONTINUE;
        }
        boolean isLast = (header.flags() & FrameDescriptor.END_FRAG_FLAG) != 0;
        if (assembly.isOversized || assembly.length + length > maxMessageLength) {
            assembly.isOversized = true;
            assembly.nextTermOffset = header.nextTermOffset();
            if (isLast) {
                assembly.inProgress = false;
                countOversized();
            }
            return ControlledFragmentHandler.Action.CONTINUE;
        }
        assembly.buffer.putBytes(assembly.length, buffer, offset, length);
        if (!isLast) {
            assembly.length += length;
            assembly.nextTermOffset = header.nextTermOffset();
            return ControlledFragmentHandler.Action.CONTINUE;
        }
        ControlledFragmentHandler.Action action =
                deliver(assembly.buffer, 0, assembly.length + length, header.sessionId());
        if (action != ControlledFragmentHandler.Action.ABORT) {
            assembly.inProgress = false;
        }
        return action;
    }

    private ControlledFragmentHandler.Action deliver(DirectBuffer buffer, int offset, int length, int sessionId) {
        MessageHandler current = handler;
        if (current == null || !current.onMessage(buffer, offset, length, sessionId)) {
            return ControlledFragmentHandler.Action.ABORT;
        }
        return ControlledFragmentHandler.Action.CONTINUE;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void countOversized() {
        oversizedMessages++;
    }

    /** Returns the number of messages dropped for exceeding the maximum length. Thread-safe. */
    public long oversizedMessages() {
        return oversizedMessages;
    }

    /** Returns the reserved value in the frame header of the message that is being delivered. */
    @HotPath
    long reservedValue() {
        return reservedValue;
    }

    /** Returns the number of connected images. Thread-safe. */
    public int senderCount() {
        return subscription.imageCount();
    }

    /** Closes the subscription. Idempotent. */
    @Override
    public void close() {
        subscription.close();
    }
}
