package io.grape.backup;

import io.grape.client.Retries;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectStorageClass;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** Stores objects under a prefix of an S3 bucket, with the credentials that the AWS SDK finds in the environment. */
final class S3Store implements ObjectStore {
    /** With the pauses between them, these take about two minutes. The SDK's own attempts end within seconds. */
    private static final int MAX_ATTEMPTS = 12;

    private static final Duration PAUSE_STEP = Duration.ofSeconds(2);

    private final String bucket;
    private final String prefix;
    private final S3Client s3;
    private final Retries retries;
    private volatile boolean hasResponded;

    /**
     * @param path the bucket, optionally followed by a slash and a prefix
     * @param endpoint URL of an S3-compatible server, or null for AWS
     */
    S3Store(String path, @Nullable URI endpoint, Retries retries) {
        this.retries = retries;
        String[] parts = (path.replaceAll("/+$", "") + "/").split("/", 2);
        bucket = parts[0];
        prefix = parts[1];
        if (bucket.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "s3://" + path + " names no bucket; use s3://BUCKET/PREFIX");
        }
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .region(new AwsRegionProviderChain(
                                new SystemSettingsRegionProvider(),
                                new AwsProfileRegionProvider(),
                                () -> Region.US_EAST_1)
                        .getRegion())
                .crossRegionAccessEnabled(endpoint == null);
        if (endpoint != null) {
            if (endpoint.getHost() == null
                    || !String.valueOf(endpoint.getScheme()).matches("https?")) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        "S3 endpoint '" + endpoint + "' is not a URL; use the form https://HOST:PORT");
            }
            // Many compatible servers support neither virtual hosts nor trailing checksums.
            builder.endpointOverride(endpoint)
                    .forcePathStyle(true)
                    .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                    .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        }
        s3 = builder.build();
    }

    /** Object Lock rejects an upload without a checksum, and compatible servers get no other. */
    @Override
    public void put(String key, byte[] content) {
        String md5 = Md5Utils.md5AsBase64(content);
        call(
                "write",
                key,
                () -> s3.putObject(
                        request -> request.bucket(bucket).key(prefix + key).contentMD5(md5),
                        RequestBody.fromBytes(content)));
    }

    @Override
    public byte @Nullable [] get(String key) {
        return call("read", key, () -> {
                    try {
                        return Optional.of(s3.getObjectAsBytes(
                                        request -> request.bucket(bucket).key(prefix + key))
                                .asByteArrayUnsafe());
                    } catch (NoSuchKeyException absent) {
                        return Optional.<byte[]>empty();
                    }
                })
                .orElse(null);
    }

    @Override
    public Map<String, Long> list(String folder) {
        return list(folder, _ -> true);
    }

    @Override
    public Map<String, Long> listReadable(String folder) {
        return list(
                folder,
                object -> object.storageClass() != ObjectStorageClass.GLACIER
                        && object.storageClass() != ObjectStorageClass.DEEP_ARCHIVE);
    }

    private Map<String, Long> list(String folder, Predicate<S3Object> filter) {
        return call(
                "list",
                folder,
                () -> s3
                        .listObjectsV2Paginator(
                                request -> request.bucket(bucket).prefix(prefix + folder + "/"))
                        .contents()
                        .stream()
                        .filter(filter)
                        .collect(Collectors.toMap(object -> object.key().substring(prefix.length()), S3Object::size)));
    }

    @Override
    public void delete(String key) {
        call("delete", key, () -> {
            try {
                s3.deleteObject(request -> request.bucket(bucket).key(prefix + key));
            } catch (S3Exception failure) {
                // Unlike S3, Google Cloud Storage reports a missing key.
                if (!"NoSuchKey".equals(failure.awsErrorDetails().errorCode())) {
                    throw failure;
                }
            }
            return true;
        });
    }

    private <T> T call(String action, String key, Supplier<T> request) {
        return retries.repeat(
                () -> {
                    try {
                        T result = request.get();
                        hasResponded = true;
                        return result;
                    } catch (SdkException cause) {
                        throw failure(action, key, cause);
                    }
                },
                (failure, attempt) -> attempt < MAX_ATTEMPTS
                                && isTemporary(failure.getCause())
                                && !Thread.currentThread().isInterrupted()
                        ? PAUSE_STEP.multipliedBy(attempt)
                        : null);
    }

    /** A server that has never responded probably has a wrong address, which is reported at once. */
    private boolean isTemporary(@Nullable Throwable failure) {
        if (failure instanceof SdkServiceException answer) {
            return answer.isThrottlingException() || (answer.statusCode() >= 500 && answer.statusCode() != 501);
        }
        return hasResponded && failure != null && (failure instanceof IOException || isTemporary(failure.getCause()));
    }

    @Override
    public boolean protectsContent() {
        return true;
    }

    @Override
    public void close() {
        s3.close();
    }

    private GrapeException failure(String action, String key, SdkException cause) {
        String remedy = "check the bucket, --s3-endpoint, and either AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
                + " or AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE";
        if (cause instanceof InvalidObjectStateException) {
            remedy = "it is archived, so restore it in S3 first, or use the latest backup";
        } else if (isTemporary(cause)) {
            remedy = "the service is busy or down, so repeat the command later";
        }
        return new GrapeException(
                ErrorCode.IO_FAILURE,
                "cannot " + action + " s3://" + bucket + "/" + prefix + key + ": " + cause.getMessage() + "; " + remedy,
                cause);
    }
}
