package io.grape.platform.file;

import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Describes I/O failures for error messages. */
public final class IoErrors {
    private IoErrors() {}

    /** Returns why an operation failed, without the exception's class name. The caller names the file. */
    public static String reason(Throwable failure) {
        return switch (failure) {
            case NoSuchFileException missing -> "no such file or directory";
            case AccessDeniedException denied -> "permission denied";
            case FileAlreadyExistsException exists -> "a file with this name already exists";
            case CharacterCodingException encoding -> "not UTF-8 text";
            case FileSystemException other -> Objects.requireNonNullElse(other.getReason(), "file system error");
            default -> Objects.requireNonNullElse(failure.getMessage(), "I/O error");
        };
    }
}
