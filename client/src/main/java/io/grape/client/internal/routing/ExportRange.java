package io.grape.client.internal.routing;

import io.grape.model.PointId;

/** The arguments that {@code ExportRows} and {@code ExportPinnedRows} share. */
public record ExportRange(PointId from, PointId until, int pageBytes, boolean withRows) {}
