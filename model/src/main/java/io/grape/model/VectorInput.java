package io.grape.model;

/** A vector in a query, given either as a value or as the id of the point that holds it. */
public sealed interface VectorInput permits Vector, PointId {}
