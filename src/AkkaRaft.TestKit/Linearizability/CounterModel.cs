namespace AkkaRaft.TestKit;

/// <summary>The inputs of <see cref="CounterModel"/>, also usable as commands and queries.</summary>
public abstract record CounterInput
{
    private CounterInput()
    {
    }

    /// <summary>Returns the total, as a <see cref="long"/>.</summary>
    public sealed record Get : CounterInput;

    /// <summary>Adds; returns the new total, as a <see cref="long"/>.</summary>
    /// <param name="Amount">May be negative.</param>
    public sealed record Add(long Amount) : CounterInput;
}

/// <summary>A counter from 0. For other answers override <see cref="SequentialModel.SameOutput"/>.</summary>
/// <param name="meaning">Translates your inputs; null if they are <see cref="CounterInput"/>s.</param>
public class CounterModel(Func<object, CounterInput>? meaning = null) : SequentialModel<long>
{
    /// <summary>For state machines with <see cref="CounterInput"/>s.</summary>
    public static readonly CounterModel Instance = new();

    /// <inheritdoc />
    public sealed override long Initial => 0;

    /// <inheritdoc />
    public sealed override (long State, object? Output) Apply(long state, object input) =>
        Meaning.Of(input, meaning, this) is CounterInput.Add add
        ? (state + add.Amount, state + add.Amount)
        : (state, state);

    /// <inheritdoc />
    public override string DescribeInput(object input) =>
        Meaning.Of(input, meaning, this) is CounterInput.Add add ? $"add {Checking.Plain.Text(add.Amount)}" : "get";
}
