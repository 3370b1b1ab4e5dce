using AkkaRaft.TestKit.Checking;

namespace AkkaRaft.TestKit;

/// <summary>What a state machine must do. Derive yours from <see cref="SequentialModel{TState}"/>.</summary>
public abstract class SequentialModel
{
    private protected SequentialModel()
    {
    }

    /// <summary>
    /// The independent part of the state that an input uses: each is checked alone, which is much faster. Null, the
    /// default, if there are no such parts.
    /// </summary>
    /// <param name="input">The command or query.</param>
    public virtual object? KeyOf(object input) => null;

    /// <summary>Whether a client's answer is right. Default: equality, for collections by content.</summary>
    /// <param name="input">The command or query.</param>
    /// <param name="expected">The model's output.</param>
    /// <param name="recorded">The client's.</param>
    public virtual bool SameOutput(object input, object? expected, object? recorded) => Alike.Are(expected, recorded);

    /// <summary>An input as text.</summary>
    /// <param name="input">The command or query.</param>
    public virtual string DescribeInput(object input) => Plain.Text(input);

    /// <summary>An output as text.</summary>
    /// <param name="output">The model's or a client's.</param>
    public virtual string DescribeOutput(object? output) => Plain.Text(output);

    internal abstract StateSpace NewSpace();
}

/// <summary>
/// What a state machine must do: its initial state, and the next state and output for each input. A bank account:
/// <code>
/// public sealed class AccountModel : SequentialModel&lt;long&gt;
/// {
///     public override long Initial =&gt; 0;
///
///     public override (long State, object? Output) Apply(long balance, object input) =&gt; input switch
///     {
///         Deposit deposit =&gt; (balance + deposit.Amount, balance + deposit.Amount),
///         Withdraw withdraw when withdraw.Amount &lt;= balance =&gt; (balance - withdraw.Amount, true),
///         Withdraw =&gt; (balance, false),
///         _ =&gt; (balance, balance),
///     };
/// }
/// </code>
/// </summary>
/// <typeparam name="TState">An immutable value, such as a number, a string or a record; compared often.</typeparam>
public abstract class SequentialModel<TState> : SequentialModel
{
    /// <summary>The state before all operations.</summary>
    public abstract TState Initial { get; }

    /// <summary>The next state, and the output. It must be a pure function. 1 and 1L are different outputs.</summary>
    /// <param name="state">The state before.</param>
    /// <param name="input">The command or query. A query must leave the state equal.</param>
    public abstract (TState State, object? Output) Apply(TState state, object input);

    /// <summary>
    /// Compares states; by default with Equals. Equal states taken for different make the check slow, never wrong.
    /// Collections need a comparison by content.
    /// </summary>
    public virtual IEqualityComparer<TState> StateComparer => EqualityComparer<TState>.Default;

    /// <summary>A state as text.</summary>
    /// <param name="state">The state.</param>
    public virtual string DescribeState(TState state) => Plain.Text(state);

    internal sealed override StateSpace NewSpace() => new StateSpace<TState>(this);
}
