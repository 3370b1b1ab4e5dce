namespace AkkaRaft;

/// <summary>
/// A command that names the type of its result, so that the compiler infers it:
/// <c>bool done = await group.Propose(new Reserve("A1"))</c>.
/// </summary>
/// <typeparam name="TResult">What the command's handler returns.</typeparam>
public interface IRaftCommand<TResult>;

/// <summary>
/// A query that names the type of its answer, so that the compiler infers it:
/// <c>string? buyer = await group.Query(new BuyerOf("A1"))</c>.
/// </summary>
/// <typeparam name="TResult">What the query's handler returns.</typeparam>
public interface IRaftQuery<TResult>;
