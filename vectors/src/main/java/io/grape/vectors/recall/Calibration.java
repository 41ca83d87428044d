package io.grape.vectors.recall;

import io.grape.platform.HotPath;
import io.grape.vectors.search.SearchPlanner;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the level of effort for one kind of search from its audits. Thread-safe; searches read the choice without a lock.
 *
 * <p>The level falls only once a lower one meets the target by two standard errors, and rises only once the current one misses it.
 * The gap between the two keeps it steady. Old audits fade slowly, so two tests detect that the queries have changed, and then forget
 * them at once: a cumulative sum of the misses for harder queries (CUSUM; Page, 1954), and the latest block of audits for easier ones.
 *
 * <p>Audits are slow, so a level is in <i>doubt</i> at first, and whenever the scores of the searches drift. Searches then take a
 * cautious effort, which each miss may raise further, until a trial of a few audits has confirmed or replaced the level.
 */
public final class Calibration {
    /** A search never takes more than this multiple of the default {@code ef}, nor less than its reciprocal. */
    public static final int MAX_EFFORT = 16;

    private static final int LEVELS_PER_DOUBLING = 3;
    private static final int DEFAULT_LEVEL = LEVELS_PER_DOUBLING * Integer.numberOfTrailingZeros(MAX_EFFORT);

    /** Number of levels of effort. */
    public static final int LEVELS = 2 * DEFAULT_LEVEL + 1;

    /** A block has this many audits, divided by the allowed miss. That is just enough to prove a target. */
    private static final double BLOCK_MISSES = 1.28;

    private static final int MIN_BLOCK_AUDITS = 64;
    private static final int REMEMBERED_BLOCKS = 16;
    private static final int SETTLING_BLOCKS = 6;

    /** One audit adds at most this much towards the alarm, so that one failed query does not raise it. */
    private static final double MAX_ALARM_MISS = 0.25;

    /** The cumulative miss, beyond three times the allowed one, that shows a change of the queries. */
    private static final double MIN_ALARM = 0.8;

    /** Queries vary more under a lower target, so the alarm also allows the misses of this many audits. */
    private static final int ALARM_AUDITS = 10;

    /** A small part of the alarm suffices to ask for more audits. */
    private static final int SUSPICION_DIVISOR = 8;

    /** A high target keeps a quarter of the default {@code ef}. Less would save microseconds, and fail harder queries badly. */
    private static final double HIGH_TARGET = 0.98;

    private static final int MIN_HIGH_LEVEL = DEFAULT_LEVEL - 2 * LEVELS_PER_DOUBLING;

    private static final int TRIAL_AUDITS = 32;

    /** A level fails its trial if it misses this many times what is allowed. */
    private static final double TRIAL_TOLERANCE = 1.5;

    /** About what hard queries miss at the default {@code ef}. Twice the effort roughly halves that. */
    private static final double HARD_MISS = 0.02;

    private static final int MAX_CAUTIOUS_EFFORT = 4;

    private final Misses remembered = new Misses();
    private final Misses sinceRise = new Misses();
    private final Misses block = new Misses();
    private final Misses trial = new Misses();
    private final ScoreDrift drift = new ScoreDrift();
    private double excessMiss;
    private int auditsAtLevel;
    private int level = DEFAULT_LEVEL;
    private int doubtedLevel;
    private int defaultEf;
    private int minEf;
    private long audits;
    private volatile double effort = 1;
    private volatile double trialEffort;
    private volatile double target;
    private volatile boolean isSettled;
    private volatile boolean hasDrifted = true;
    private volatile boolean isOnTrial;

    /** Returns the multiple of the default {@code ef} at a level. */
    public static double effortAt(int level) {
        return Math.pow(2, (double) (level - DEFAULT_LEVEL) / LEVELS_PER_DOUBLING);
    }

    /** Returns the multiple of the default {@code ef} that meets a target. */
    @HotPath
    double effort(double wantedRecall) {
        boolean isCautious = hasDrifted || isOnTrial || wantedRecall > target;
        if (!isCautious) {
            return effort;
        }
        return Math.max(
                Math.max(effort, trialEffort), Math.clamp(HARD_MISS / (1 - wantedRecall), 1, MAX_CAUTIOUS_EFFORT));
    }

    /** Returns whether the score of a result shows that its query is unlike the audited ones. */
    @HotPath
    boolean isUnusual(float score) {
        return drift.isUnusual(score);
    }

    /** Records the score of one of a search's results. */
    @HotPath
    void observe(float score) {
        if (drift.add(score)) {
            hasDrifted = true;
        }
    }

    /** Returns the level that searches use, or the next lower one if their cautious effort lies between two. */
    public synchronized int servedLevel() {
        int served = level;
        while (served + 1 < LEVELS && effortAt(served + 1) <= effort(target) + 1e-9) {
            served++;
        }
        return served;
    }

    /** Returns whether further audits only watch for a change. */
    @HotPath
    boolean isSettled() {
        return isSettled && !hasDrifted;
    }

    /**
     * Records an audit.
     *
     * @param misses for each level, the share of the true results that it missed
     * @param ef the default {@code ef} of the query
     * @param k its number of results
     */
    public synchronized void add(double[] misses, double wantedRecall, int ef, int k) {
        double allowed = 1 - wantedRecall;
        double blockAudits = Math.max(MIN_BLOCK_AUDITS, BLOCK_MISSES / allowed);
        audits++;
        defaultEf = ef;
        minEf = k;
        auditsAtLevel = wantedRecall == target ? auditsAtLevel + 1 : (int) blockAudits;
        remembered.add(misses, 1 - 1 / (REMEMBERED_BLOCKS * blockAudits));
        boolean isHarder = detectHarderQueries(misses, allowed);
        isHarder |= failsTrial(misses, allowed);
        detectEasierQueries(misses, allowed, blockAudits);

        int lowestLevel = wantedRecall < HIGH_TARGET ? 0 : MIN_HIGH_LEVEL;
        double excess = remembered.mean(level) - allowed;
        if (isHarder || excess > (remembered.count() < blockAudits ? remembered.margin(level) / 2 : 0)) {
            moveTo(Math.max(
                    level, Math.min(remembered.lowestWithin(allowed / 2, level), remembered.lowestProved(allowed))));
        } else if (auditsAtLevel >= blockAudits / 2) {
            moveTo(Math.max(lowestLevel, Math.min(level, remembered.lowestProved(allowed))));
        }
        moveTo(Math.max(level, lowestLevel));
        target = wantedRecall;
        // Where even the highest effort misses the target, more audits would change nothing.
        boolean isSuspect = excessMiss > alarm(allowed) / SUSPICION_DIVISOR && !isCapped();
        isSettled = remembered.count() >= SETTLING_BLOCKS * blockAudits && !isSuspect && !isOnTrial;
    }

    private boolean failsTrial(double[] misses, double allowed) {
        if (hasDrifted) {
            isOnTrial = true;
            hasDrifted = false;
            doubtedLevel = level;
            trial.clear();
        }
        if (!isOnTrial) {
            return false;
        }
        trial.add(misses, 1);
        isOnTrial = trial.count() < TRIAL_AUDITS;
        trialEffort = isOnTrial ? Math.max(trialEffort, effortAt(trial.lowestWithin(allowed, level))) : 0;
        boolean hasFailed = !isOnTrial && trial.mean(doubtedLevel) - trial.mean(LEVELS - 1) > TRIAL_TOLERANCE * allowed;
        if (hasFailed) {
            remembered.replaceWith(trial);
            block.clear();
            drift.onHarm();
        }
        return hasFailed;
    }

    private boolean detectHarderQueries(double[] misses, double allowed) {
        double expected = 3 * allowed + remembered.mean(LEVELS - 1);
        excessMiss = Math.max(0, excessMiss + Math.min(misses[level], MAX_ALARM_MISS + expected) - expected);
        sinceRise.add(misses, 1);
        boolean isAlarm = excessMiss > alarm(allowed);
        if (isAlarm) {
            remembered.replaceWith(sinceRise);
            block.clear();
        }
        if (isAlarm || excessMiss == 0) {
            sinceRise.clear();
            excessMiss = 0;
        }
        return isAlarm;
    }

    private static double alarm(double allowed) {
        return MIN_ALARM + ALARM_AUDITS * allowed;
    }

    private void detectEasierQueries(double[] misses, double allowed, double blockAudits) {
        block.add(misses, 1);
        if (block.count() >= blockAudits) {
            if (block.lowestProved(allowed)
                    <= Math.min(level, remembered.lowestProved(allowed)) - LEVELS_PER_DOUBLING) {
                remembered.replaceWith(block);
            }
            block.clear();
        }
    }

    private void moveTo(int next) {
        if (next != level) {
            level = next;
            effort = effortAt(next);
            auditsAtLevel = 0;
        }
    }

    private boolean isCapped() {
        return remembered.mean(LEVELS - 1) - remembered.margin(LEVELS - 1) / 2 > 1 - target;
    }

    /** Returns what the audits show, or null if there were none. */
    synchronized @Nullable RecallEstimate estimate(int columnId, SearchKind kind) {
        int served = servedLevel();
        Misses current = isOnTrial ? trial : remembered;
        return audits == 0
                ? null
                : new RecallEstimate(
                        columnId,
                        kind,
                        1 - current.mean(served),
                        Math.min(1, current.margin(served)),
                        audits,
                        Math.clamp(Math.round(defaultEf * effort(target)), minEf, SearchPlanner.MAX_EF),
                        isCapped());
    }
}
