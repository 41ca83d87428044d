package io.grape.benchmarks.gates;

import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds code that searches or rewrites the text of an error. It follows a message through local variables, and into
 * another method only if the parameter's name ends in "message".
 */
final class MessageParsing extends TreeScanner<Void, Void> {
    private static final Pattern MESSAGE = Pattern.compile("(?i)message(\\(\\)|$)");
    private static final Pattern SEARCH =
            Pattern.compile("contains|startsWith|endsWith|matches|indexOf|lastIndexOf|split|replace(All|First)?");

    private final Set<String> messageVariables = new HashSet<>();
    private boolean parses;

    private MessageParsing() {}

    /** Returns the names of the files that parse a message. */
    static Set<String> files(List<Path> sources) {
        Set<String> names = new TreeSet<>();
        SourceRules.parse(sources, (unit, _) -> {
            MessageParsing scanner = new MessageParsing();
            scanner.scan(unit, null);
            if (scanner.parses) {
                names.add(SourceRules.fileOf(unit).getFileName().toString());
            }
        });
        return names;
    }

    @Override
    public Void visitMethod(MethodTree method, Void unused) {
        messageVariables.clear();
        return super.visitMethod(method, unused);
    }

    @Override
    public Void visitVariable(VariableTree variable, Void unused) {
        if (variable.getInitializer() != null && isMessage(variable.getInitializer())) {
            messageVariables.add(variable.getName().toString());
        }
        return super.visitVariable(variable, unused);
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
        if (call.getMethodSelect() instanceof MemberSelectTree method) {
            String name = method.getIdentifier().toString();
            parses |= name.equals("matcher")
                    ? call.getArguments().stream().anyMatch(this::isMessage)
                    : SEARCH.matcher(name).matches() && isMessage(method.getExpression());
        }
        return super.visitMethodInvocation(call, unused);
    }

    private boolean isMessage(ExpressionTree expression) {
        String source = expression.toString();
        return messageVariables.contains(source) || MESSAGE.matcher(source).find();
    }
}
