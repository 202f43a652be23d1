using Microsoft.Extensions.Options;

namespace MySqlHa.Client;

/// <summary>Fails the application's startup with all validation errors.</summary>
internal sealed class MySqlHaOptionsValidator : IValidateOptions<MySqlHaOptions>
{
    public ValidateOptionsResult Validate(string? name, MySqlHaOptions options) =>
        new ClusterAddress(options).Faults is { Count: > 0 } faults ? ValidateOptionsResult.Fail(faults) : ValidateOptionsResult.Success;
}
