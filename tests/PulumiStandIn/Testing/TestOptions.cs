namespace Pulumi.Testing;

/// <summary>Options of a test run. The configuration comes from the environment instead.</summary>
public class TestOptions
{
    /// <summary>Default: project.</summary>
    public string? ProjectName { get; set; }

    public string? RootDirectory { get; set; }

    /// <summary>Default: stack.</summary>
    public string? StackName { get; set; }

    /// <summary>Default: organization.</summary>
    public string? OrganizationName { get; set; }

    /// <summary>Default: true.</summary>
    public bool? IsPreview { get; set; }
}
