using System.ComponentModel.DataAnnotations.Schema;
using System.Text.Json.Serialization;

namespace AkkaRaft.Simulation.Tests.Values.Manual;

public sealed class Standing(string name)
{
    public static readonly Standing Good = new("good"), Blocked = new("blocked");

    public string Name { get; } = name;

    public static bool operator ==(Standing? a, Standing? b) => Equals(a, b);
    public static bool operator !=(Standing? a, Standing? b) => !Equals(a, b);
    public override bool Equals(object? obj) => obj is Standing other && Equals(Name, other.Name);
    public override int GetHashCode() => HashCode.Combine(Name);
}

public sealed class User
{
    [JsonIgnore]
    [Stored]
    public string? PasswordHash { get; set; }

    [NotMapped]
    [field: NonSerialized]
    public string? Password { get; set; }
}

public sealed class ManualTypeTests
{
    [Fact]
    public void The_types_of_the_manual_come_back_as_it_says()
    {
        (Keepers.Stored(Standing.Blocked) == Standing.Blocked).ShouldBeTrue();
        var user = Keepers.Stored(new User { PasswordHash = "hash", Password = "secret" });
        (user.PasswordHash, user.Password).ShouldBe(("hash", null));
    }
}
