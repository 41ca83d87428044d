package io.grape.server.security;

import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.common.security.ShardKeyScope;
import io.grape.common.security.Token;
import io.grape.common.security.Token.Grant;
import io.grape.model.ModelException;
import io.grape.model.json.Input;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.Trees;
import io.grape.model.json.UnknownMembers;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeyScopes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Turns the claims of a token whose signature is valid into a principal, by Qdrant's rules. Stateless. */
final class TokenClaims {
    /** Qdrant's allowance for the difference between the clocks of the issuer and the node. */
    private static final long LEEWAY_SECONDS = 30;

    private static final int MAX_SUBJECT_CHARS = 256;

    /** Qdrant's restrictions, and those of RFC 8693 and RFC 7800. Other claims are the application's own. */
    private static final List<String> UNENFORCED = List.of("value_exists", "payload", "scope", "scp", "cnf");

    private static final List<String> ENTRY_MEMBERS = List.of("collection", "access", "shard_keys");
    private static final Pattern SHARD_KEYS = Pattern.compile("(?i)shard.?keys?");
    private static final Map<String, Grant> GRANTS =
            Map.of("r", Grant.READ, "prw", Grant.POINTS, "rw", Grant.READ_WRITE);

    private TokenClaims() {}

    /** Returns the caller, or throws {@link GrapeException} with the reason for the rejection. */
    static Principal principal(JsonNode claims, long secretId, long nowMs) {
        if (!claims.isObject()) {
            throw invalid("its claims must be a JSON object");
        }
        for (String name : UNENFORCED) {
            if (claims.hasNonNull(name)) {
                throw invalid(
                        "Grape does not enforce the claim '" + name + "'; limit the token with 'access' and 'exp'");
            }
        }
        for (String name : claims.propertyNames()) {
            if (SHARD_KEYS.matcher(name).matches()) {
                throw invalid("'" + name
                        + "' has no effect as a claim; move it into the entries of 'access', as 'shard_keys'");
            }
        }
        long expiresAtMs = timeMs(claims, "exp", LEEWAY_SECONDS, Long.MAX_VALUE);
        if (nowMs >= expiresAtMs) {
            throw new GrapeException(ErrorCode.FORBIDDEN, "ExpiredSignature: the token has expired; get a new one");
        }
        if (nowMs < timeMs(claims, "nbf", -LEEWAY_SECONDS, Long.MIN_VALUE)) {
            throw invalid("the time in its claim 'nbf' has not come; wait, or check the clocks");
        }
        JsonNode access = claims.path("access");
        if (!access.isArray()) {
            var global = new Token(Map.of(), Map.of(), expiresAtMs, secretId);
            return new Principal(name(claims), globalRole(access), Principal.UNSCOPED, null, global);
        }
        Map<String, Grant> grants = grants(access);
        Role role = grants.values().stream().allMatch(Grant.READ::equals) ? Role.READ : Role.WRITE;
        var token = new Token(grants, shardKeys(access), expiresAtMs, secretId);
        return new Principal(name(claims), role, List.copyOf(grants.keySet()), null, token);
    }

    /**
     * The limit is a member of an entry, because earlier releases reject an unknown one there and ignore an unknown claim. It
     * must not be null, which most likely stands for a tenant that the application did not find.
     */
    private static Map<String, ShardKeyScope> shardKeys(JsonNode entries) {
        Map<String, ShardKeyScope> scopes = new HashMap<>();
        for (JsonNode entry : entries) {
            if (entry.has("shard_keys")) {
                try {
                    List<ShardKey> keys = Input.of(entry).get("shard_keys").list(ShardKeyCodec::key);
                    scopes.put(entry.path("collection").asString(), ShardKeyScopes.of(keys));
                } catch (ModelException _) {
                    throw invalid("'shard_keys' must be a list of 1 to " + ShardKeyScopes.MAX_KEYS
                            + " shard keys, each a string or an integer that is not negative");
                }
            }
        }
        return scopes;
    }

    private static long timeMs(JsonNode claims, String name, long offsetSeconds, long ifAbsentMs) {
        if (!claims.hasNonNull(name)) {
            return ifAbsentMs;
        }
        if (!claims.path(name).isNumber()) {
            throw invalid("the claim '" + name + "' must be a number of seconds since 1970");
        }
        return (long) ((claims.path(name).numberValue().doubleValue() + offsetSeconds) * 1000);
    }

    private static Role globalRole(JsonNode access) {
        return switch (access.isMissingNode() ? "m" : access.stringValue("")) {
            case "m" -> Role.ADMIN;
            case "r" -> Role.READ;
            case null, default -> throw invalid("the claim 'access' must be \"r\", \"m\" or a list of collections");
        };
    }

    private static Map<String, Grant> grants(JsonNode entries) {
        Map<String, Grant> grants = new HashMap<>();
        for (JsonNode entry : entries) {
            for (String member : entry.propertyNames()) {
                if (!ENTRY_MEMBERS.contains(member) && entry.hasNonNull(member)) {
                    throw invalid("Grape does not enforce '" + member + "' in an entry of 'access'; "
                            + UnknownMembers.advice(member, ENTRY_MEMBERS));
                }
            }
            Grant grant = GRANTS.get(entry.path("access").asString(""));
            if (grant == null || !entry.path("collection").isString()) {
                throw invalid("each entry of 'access' needs a 'collection', and the 'access' r, rw or prw");
            }
            if (grants.put(entry.path("collection").asString(), grant) != null) {
                throw invalid("the claim 'access' names " + entry.path("collection") + " twice; remove one entry");
            }
        }
        // No collection has a name that a scope would take for a pattern. Temporary names belong to recoveries.
        grants.keySet().removeIf(name -> name.contains("*") || name.startsWith(Principal.STAGING_PREFIX));
        return grants;
    }

    /** Quotes the subject, so that it can neither forge an audit record nor pass for a key. */
    private static String name(JsonNode claims) {
        String subject = ApiKey.redact(
                claims.path(claims.hasNonNull("subject") ? "subject" : "sub").asString(""));
        return "jwt:" + Trees.scalar(subject.substring(0, Math.min(subject.length(), MAX_SUBJECT_CHARS)));
    }

    static GrapeException invalid(String reason) {
        return new GrapeException(ErrorCode.AUTHENTICATION_FAILED, "Invalid JWT: " + reason);
    }
}
